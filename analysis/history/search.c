/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The linearizability search of Wing & Gong (1993), with the memoization of Lowe (2017). Operations
 * are placed one by one. An operation is eligible if no unplaced operation finished before it
 * began. Each pair of placed set and store state is visited once. These rules differ from their
 * list of invocations and returns:
 * - LOOKS FIRST. A read-only operation that fits is placed immediately, and no alternative is
 *   tried: any order that has it later can also have it here.
 * - THE EARLIEST FINISH is tried first, as in Lowe's just-in-time order, because placing an
 *   operation earlier than necessary is a guess. Operations of unknown outcome come last.
 * - NEEDLESS GUESSES. An operation of unknown outcome is omitted if it changes nothing, if its
 *   write is never observed, or if the next operation gives the same state without it. A valid
 *   order with the fewest such operations has none of these. It is also postponed while the next
 *   operation can go first with the same result: some order has each as late as possible.
 * - LAST CHANCES. A value is not overwritten while an operation must still read it and none will
 *   write it again. Most wrong branches therefore end immediately, instead of at the reader.
 * - TWINS. Of two indistinguishable operations, the one that began and finished first is placed
 *   first, because the two are interchangeable.
 *
 * In a search by client order, a client's next operation enters the lists once the previous one is
 * placed, and the rules based on time do not apply.
 *
 * A set is represented by the 128-bit sum of a pseudo-random word per member. The memo key is that
 * sum plus the store's fingerprint. A collision could hide an order, with a probability below
 * 2^-50. The memo is bounded and then forgets entries, which costs time but not correctness. */
#include "analysis/history/search.h"

#include "analysis/history/ending.h"
#include "analysis/history/search_heuristic.h"
#include "analysis/history/search_prune.h"
#include "sim/base/hash.h"
#include "sim/base/rng.h"

#include <stdlib.h>
#include <string.h>

#define NOBODY       SEARCH_OPS_NOBODY
#define EXHAUSTED    (UINT32_MAX - 1)
#define REACHED_MIN  (UINT32_C(1) << 10)
#define REACHED_MAX  (UINT32_C(1) << 22) /* 64 MiB */
#define REACHED_NEAR 16                  /* places in which one may lie */
#define TWINS_MAX    64                  /* looked at for each operation */
/* Rounds of guesses (search_heuristic.h). */
#define EVERYTHING  UINT32_MAX
#define ROUND_SHARE 200 /* each may cost this part of the budget */
#define DETOURS_MAX 4   /* below it; the next round may take one more */

struct placement {
    uint32_t play;
    uint32_t changes; /* of the machine, before */
    bool is_free;     /* nothing else need be tried in its stead */
    uint32_t detours; /* of how many guesses in a row, up to this one, did none pay a debt? */
};

struct set {
    uint64_t low;
    uint64_t high;
};

struct search {
    struct sequential_spec *machine;
    const struct search_question *question;
    struct search_answer *answer;
    struct search_ops plays;
    struct vec placements;
    uint32_t required; /* still to be placed */
    struct search_prune needs;
    struct set placed;
    struct set *reached;
    uint32_t reached_size;
    uint32_t reached_count;
    bool has_refusals;
    uint32_t round;    /* EVERYTHING, or which round of guesses this is */
    bool has_left_out; /* something that might have been possible */
    uint64_t best;     /* finish of the operation that is stuck */
};

/* ----------------------------------------------------------------------------------- what plays */

static void add_play(struct search *search, uint32_t index)
{
    const struct search_question *question = search->question;
    const struct op_history *op_history = search->machine->op_history;
    const struct op_history_operation *operation =
        op_history_at(op_history, question->operations[index]);
    const bool is_weak = question->is_weak != NULL && question->is_weak[index];
    const bool is_refused = operation->outcome == SQ_OUTCOME_FAIL;
    const bool is_open = is_weak || operation->finish > question->end;
    const bool is_look = is_refused || sequential_spec_is_look(op_history, operation);
    if (operation->start > question->end || (is_look && is_open)) {
        return;
    }
    search->has_refusals = search->has_refusals || is_refused;
    struct search_op *play = vec_push(&search->plays.items);
    *play = (struct search_op){
        .start = operation->start,
        .finish = is_open ? OP_HISTORY_PENDING : operation->finish,
        .operation = question->operations[index],
        .twin = NOBODY,
        .follower = NOBODY,
        .kind = is_look ? PLAY_LOOK : PLAY_CHANGE,
        .is_answered = !is_weak && operation->outcome == SQ_OUTCOME_OK,
        .is_refused = is_refused,
    };
    if (play->finish == OP_HISTORY_PENDING) {
        play->kind = PLAY_OPTION;
    }
}

/* An APPEND that was told where. */
struct place {
    const struct op_history_step *step;
    bool is_taken; /* it must be explained */
};

/* Collects the lists that responses contain, and the positions that they report. */
static void learn_answers(struct search *search, struct vec *lists, struct vec *places)
{
    for (uint32_t i = 0; i < search->plays.count; i++) {
        const struct search_op *play = search_op_at(&search->plays, i);
        const struct op_history_operation *operation = search_op_operation(&search->plays, play);
        for (uint32_t j = 0; j < operation->step_count && play->is_answered; j++) {
            const struct op_history_step *step =
                op_history_step_at(search->machine->op_history, operation, j);
            if (step->count == OP_HISTORY_UNKNOWN) {
                continue;
            }
            if (step->kind == SQ_STEP_LIST && play->finish != OP_HISTORY_PENDING) {
                vec_append(lists, &step);
            } else if (step->kind == SQ_STEP_LIST) {
                sequential_spec_want(search->machine, step);
            } else if (step->kind == SQ_STEP_APPEND && step->count > 0) {
                vec_append(places, &(struct place){step, play->finish != OP_HISTORY_PENDING});
            }
        }
    }
}

static void learn(struct search *search)
{
    struct vec lists;
    struct vec places;
    vec_init(&lists, sizeof(const struct op_history_step *), SEARCH_OPS_MAX);
    vec_init(&places, sizeof(struct place), SEARCH_OPS_MAX);
    for (uint32_t i = 0; i < search->plays.count; i++) {
        const struct op_history_operation *operation =
            search_op_operation(&search->plays, search_op_at(&search->plays, i));
        for (uint32_t j = 0; j < operation->step_count; j++) {
            sequential_spec_forget(search->machine, operation->first_step + j);
        }
    }
    learn_answers(search, &lists, &places);
    if (!search->question->is_told) {
        sequential_spec_learn(search->machine, &lists);
    }
    for (uint32_t i = 0; i < places.count; i++) {
        const struct place *place = vec_at(&places, i);
        sequential_spec_learn_place(search->machine, place->step, place->is_taken);
    }
    vec_release(&lists);
    vec_release(&places);
}

/* Does the operation write only values that no operation needs, and elements that no operation
 * finds? */
static bool is_unseen(const struct search *search, const struct search_op *play)
{
    const struct op_history_operation *operation = search_op_operation(&search->plays, play);
    for (uint32_t i = 0; i < operation->step_count; i++) {
        const struct op_history_step *step =
            op_history_step_at(search->machine->op_history, operation, i);
        if (!search_prune_nothing_of(&search->needs, step) &&
            !sequential_spec_is_unseen(search->machine, operation->first_step + i)) {
            return false;
        }
    }
    return true;
}

static void drop_unseen(struct search *search)
{
    uint32_t kept = 0;
    for (uint32_t i = 0; i < search->plays.items.count; i++) {
        const struct search_op play = *search_op_at(&search->plays, i);
        if (play.kind != PLAY_OPTION || !is_unseen(search, &play)) {
            *search_op_at(&search->plays, kept++) = play;
        }
    }
    search->plays.items.count = kept;
    search->plays.count = kept;
}

static uint64_t class_of(const struct search *search, const struct search_op *play)
{
    const struct op_history_operation *operation = search_op_operation(&search->plays, play);
    uint64_t class = 0;
    for (uint32_t i = 0; i < operation->step_count; i++) {
        class = hash_mix(class, sequential_spec_class(search->machine, operation->first_step + i,
                                                      play->is_answered));
    }
    return class;
}

/* The latest one of the same class that began and finished before. */
static void find_twins(struct search *search)
{
    struct map latest; /* class -> play */
    struct vec before; /* uint32_t, by play: the one of the same class before it */
    map_init(&latest);
    vec_init(&before, sizeof(uint32_t), SEARCH_OPS_MAX);
    for (uint32_t i = 0; i < search->plays.count; i++) {
        uint32_t *same = vec_push(&before);
        *same = NOBODY;
        struct search_op *play = search_op_at(&search->plays, i);
        if (play->kind == PLAY_LOOK) {
            continue;
        }
        const uint64_t class = class_of(search, play);
        const uint64_t *known = map_find(&latest, class);
        *same = known == NULL ? NOBODY : (uint32_t)*known;
        uint32_t twin = *same;
        for (uint32_t tries = 0;
             twin != NOBODY && search_op_at(&search->plays, twin)->finish > play->finish; tries++) {
            twin = tries < TWINS_MAX ? *(uint32_t *)vec_at(&before, twin) : NOBODY;
        }
        play->twin = twin;
        map_put(&latest, class, i);
    }
    vec_release(&before);
    map_release(&latest);
}

/* ---------------------------------------------------------------------------------------- lists */

static void add_to_ends(struct search *search, uint32_t index)
{
    struct search_op *head = search_op_at(&search->plays, search->plays.count);
    struct search_op *play = search_op_at(&search->plays, index);
    play->later = search->plays.count;
    play->earlier = head->earlier;
    search_op_at(&search->plays, head->earlier)->later = index;
    head->earlier = index;
}

static void add_to_list(struct search *search, uint32_t index)
{
    struct search_op *play = search_op_at(&search->plays, index);
    struct search_op *head = search_op_at(&search->plays, search->plays.count + play->kind);
    play->next = search->plays.count + play->kind;
    play->previous = head->previous;
    search_op_at(&search->plays, head->previous)->next = index;
    head->previous = index;
}

static void take_from_list(struct search *search, uint32_t index)
{
    const struct search_op *play = search_op_at(&search->plays, index);
    search_op_at(&search->plays, play->previous)->next = play->next;
    search_op_at(&search->plays, play->next)->previous = play->previous;
}

/* Each client's operations follow each other. Time counts for nothing but to choose what to try
 * first. */
static void line_up(struct search *search)
{
    struct map latest; /* client -> its latest play */
    map_init(&latest);
    for (uint32_t i = 0; i < search->plays.count; i++) {
        struct search_op *play = search_op_at(&search->plays, i);
        const uint32_t client = search_op_operation(&search->plays, play)->process;
        const uint64_t *before = map_find(&latest, client);
        if (before != NULL) {
            search_op_at(&search->plays, (uint32_t)*before)->follower = i;
        }
        play->finish = play->finish == OP_HISTORY_PENDING ? OP_HISTORY_PENDING : play->start + 1;
        play->start = 0;
        map_put(&latest, client, i);
    }
    map_release(&latest);
}

/* `first` need not wait any more, nor those of its client behind it, up to the first one that must
 * be placed. */
static void let_follow(struct search *search, uint32_t first)
{
    for (uint32_t at = first; at != NOBODY; at = search_op_at(&search->plays, at)->follower) {
        add_to_list(search, at);
        if (search_op_at(&search->plays, at)->finish != OP_HISTORY_PENDING) {
            return;
        }
    }
}

static void let_wait(struct search *search, uint32_t first)
{
    for (uint32_t at = first; at != NOBODY; at = search_op_at(&search->plays, at)->follower) {
        take_from_list(search, at);
        if (search_op_at(&search->plays, at)->finish != OP_HISTORY_PENDING) {
            return;
        }
    }
}

static void make_lists(struct search *search)
{
    struct vec endings;
    vec_init(&endings, sizeof(struct ending), SEARCH_OPS_MAX);
    for (uint32_t kind = 0; kind < PLAY_KINDS; kind++) {
        const uint32_t self = search->plays.count + kind;
        const struct search_op head = {.finish = OP_HISTORY_PENDING,
                                       .start = OP_HISTORY_PENDING,
                                       .next = self,
                                       .previous = self,
                                       .later = self,
                                       .earlier = self};
        vec_append(&search->plays.items, &head);
    }
    bool *is_following = calloc((size_t)search->plays.count + 1, sizeof(*is_following));
    ASSERT(is_following != NULL);
    for (uint32_t i = 0; i < search->plays.count; i++) {
        const struct search_op *play = search_op_at(&search->plays, i);
        if (play->follower != NOBODY) {
            is_following[play->follower] = true;
        }
        if (play->finish != OP_HISTORY_PENDING) {
            vec_append(&endings, &(struct ending){play->finish, i});
        }
    }
    for (uint32_t i = 0; i < search->plays.count; i++) {
        if (!is_following[i]) {
            let_follow(search, i);
        }
    }
    free(is_following);
    vec_sort(&endings, compare_endings);
    for (uint32_t i = 0; i < endings.count; i++) {
        add_to_ends(search, ((struct ending *)vec_at(&endings, i))->index);
    }
    search->required = endings.count;
    vec_release(&endings);
}

/* The one that must be placed before anything that begins after its finish. */
static const struct search_op *first_to_finish(const struct search *search)
{
    return search_op_at(&search->plays, search_op_at(&search->plays, search->plays.count)->later);
}

static void toggle(struct search *search, uint32_t index, bool is_placed)
{
    const uint64_t low = rng_at(UINT64_C(0x9e3779b97f4a7c15), index);
    const uint64_t high = rng_at(UINT64_C(0xd1b54a32d192ed03), index);
    struct set *placed = &search->placed;
    placed->low = is_placed ? placed->low + low : placed->low - low;
    placed->high = is_placed ? placed->high + high : placed->high - high;
    search_op_at(&search->plays, index)->is_placed = is_placed;
}

static void place(struct search *search, uint32_t index, uint32_t changes, bool is_free)
{
    const struct search_op *play = search_op_at(&search->plays, index);
    take_from_list(search, index);
    if (play->finish != OP_HISTORY_PENDING) {
        search_op_at(&search->plays, play->earlier)->later = play->later;
        search_op_at(&search->plays, play->later)->earlier = play->earlier;
        search->required--;
        let_follow(search, play->follower);
    }
    toggle(search, index, true);
    search_prune_on_place(&search->needs, play);
    vec_append(&search->placements, &(struct placement){index, changes, is_free, 0});
}

/* Takes back the last one and all that came with it for free; NOBODY: there is none. */
static uint32_t take_back(struct search *search)
{
    while (search->placements.count > 0) {
        const struct placement last = *(struct placement *)vec_pop(&search->placements);
        const struct search_op *play = search_op_at(&search->plays, last.play);
        if (play->finish != OP_HISTORY_PENDING) {
            let_wait(search, play->follower);
            search_op_at(&search->plays, play->earlier)->later = last.play;
            search_op_at(&search->plays, play->later)->earlier = last.play;
            search->required++;
        }
        search_op_at(&search->plays, play->previous)->next = last.play;
        search_op_at(&search->plays, play->next)->previous = last.play;
        toggle(search, last.play, false);
        search_prune_on_take_back(&search->needs, play);
        sequential_spec_undo(search->machine, last.changes);
        if (!last.is_free) {
            return last.play;
        }
    }
    return NOBODY;
}

/* --------------------------------------------------------------------------------------- memory */

/* Is it there already? Remembers it; where there is no room another one is forgotten. */
static bool remember(struct search *search, struct set set)
{
    const uint32_t mask = search->reached_size - 1;
    for (uint32_t i = 0; i < REACHED_NEAR; i++) {
        struct set *place = &search->reached[(set.low + i) & mask];
        if (place->low == set.low && place->high == set.high) {
            return true;
        }
        if (place->low == 0 && place->high == 0) {
            *place = set;
            search->reached_count++;
            return false;
        }
    }
    search->reached[set.low & mask] = set;
    return false;
}

static void resize_memory(struct search *search, uint32_t size)
{
    struct set *old = search->reached;
    const uint32_t old_size = search->reached_size;
    search->reached = calloc(size, sizeof(*search->reached));
    if (search->reached == NULL) {
        machine_refused("out of memory (%u states of a history)", size);
    }
    search->reached_size = size;
    search->reached_count = 0;
    for (uint32_t i = 0; i < old_size; i++) {
        if (old[i].low != 0 || old[i].high != 0) {
            (void)remember(search, old[i]);
        }
    }
    free(old);
}

static bool was_reached(struct search *search)
{
    if (search->reached_count >= search->reached_size / 2 && search->reached_size < REACHED_MAX) {
        resize_memory(search, search->reached_size * 2);
    }
    const uint64_t print = search->machine->print;
    return remember(
        search, (struct set){search->placed.low + print, search->placed.high + hash_mix(print, 1)});
}

/* --------------------------------------------------------------------------------------- search */

/* Does the operation if it is answered as it was, else leaves everything as it is. `refuser`: NULL,
 * or where the step goes that is not. */
static bool perform(struct search *search, const struct search_op *play, uint32_t *refuser)
{
    struct sequential_spec *machine = search->machine;
    const struct op_history_operation *operation = search_op_operation(&search->plays, play);
    const uint32_t changes = machine->changes.count;
    search->answer->steps++;
    for (uint32_t i = 0; i < operation->step_count; i++) {
        if (!sequential_spec_do(machine, operation->first_step + i, play->is_answered)) {
            sequential_spec_undo(machine, changes);
            if (refuser != NULL) {
                *refuser = operation->first_step + i;
            }
            return play->is_refused;
        }
    }
    if (play->is_refused) {
        sequential_spec_undo(machine, changes);
    }
    return !play->is_refused;
}

/* Places all that fit and change nothing. */
static void place_looks(struct search *search)
{
    const struct sequential_spec *machine = search->machine;
    uint32_t before = search->plays.count + PLAY_LOOK;
    uint32_t at = search_op_at(&search->plays, before)->next;
    while (search_op_at(&search->plays, at)->start < first_to_finish(search)->finish) {
        if (perform(search, search_op_at(&search->plays, at), NULL)) {
            place(search, at, machine->changes.count, true);
        } else {
            before = at;
        }
        at = search_op_at(&search->plays, before)->next;
    }
}

/* Would the store be the same if the operation of unknown outcome that came last had not happened,
 * or only after this one, which must? Everything is as before afterwards. */
static bool is_last_idle(struct search *search, const struct search_op *play)
{
    struct sequential_spec *machine = search->machine;
    const struct placement *last = search->placements.count == 0
                                       ? NULL
                                       : vec_at(&search->placements, search->placements.count - 1);
    if (last == NULL || search_op_at(&search->plays, last->play)->kind != PLAY_OPTION) {
        return false;
    }
    const struct search_op *option = search_op_at(&search->plays, last->play);
    const uint64_t print = machine->print;
    sequential_spec_undo(machine, last->changes);
    bool is_idle = perform(search, play, NULL) && machine->print == print;
    if (!is_idle && play->kind != PLAY_OPTION && machine->changes.count > last->changes) {
        is_idle = perform(search, option, NULL) && machine->print == print;
    }
    sequential_spec_undo(machine, last->changes);
    const bool is_back = perform(search, option, NULL) && perform(search, play, NULL);
    ASSERT(is_back);
    return is_idle;
}

static bool is_its_turn(const struct search *search, const struct search_op *play)
{
    return play->twin == NOBODY || search_op_at(&search->plays, play->twin)->is_placed;
}

/* Returns the number of consecutive useless guesses if this one came next. DETOURS_MAX or more: it
 * leads away from a result that must be observed. */
static uint32_t detours_of(struct search *search, const struct search_op *option)
{
    const uint32_t placed = search->placements.count;
    const struct placement *last = placed == 0 ? NULL : vec_at(&search->placements, placed - 1);
    const int64_t paid =
        search_heuristic_are_known(&search->plays, option)
            ? search_heuristic_paid(&search->plays, option, first_to_finish(search)->finish)
            : 1;
    search->answer->steps++;
    return paid < 0 ? DETOURS_MAX + 1 : (last == NULL ? 0 : last->detours) + (paid == 0 ? 1 : 0);
}

static bool try_to_place(struct search *search, uint32_t index)
{
    struct sequential_spec *machine = search->machine;
    const struct search_op *play = search_op_at(&search->plays, index);
    const uint32_t changes = machine->changes.count;
    const uint64_t print = machine->print;
    const bool is_guess = play->kind == PLAY_OPTION && search->round != EVERYTHING;
    const uint32_t detours = is_guess ? detours_of(search, play) : 0;
    if (!perform(search, play, NULL)) {
        return false;
    }
    if ((play->kind == PLAY_OPTION && machine->print == print) || is_last_idle(search, play)) {
        sequential_spec_undo(machine, changes);
        return false;
    }
    place(search, index, changes, false);
    ((struct placement *)vec_at(&search->placements, search->placements.count - 1))->detours =
        detours;
    if (!search->question->is_told && search_prune_are_in_vain(&search->needs, changes)) {
        (void)take_back(search);
        return false;
    }
    return true;
}

/* The next operation of unknown outcome that another operation needs. The order differs in each
 * round. */
static uint32_t guess_after(struct search *search, uint32_t after)
{
    const uint64_t limit = first_to_finish(search)->finish;
    const uint64_t floor = after == NOBODY ? 0 : hash_mix(after, search->round);
    uint64_t least = UINT64_MAX;
    uint32_t best = NOBODY;
    for (uint32_t at = search_op_after(&search->plays, search->plays.count + PLAY_OPTION, limit);
         at != NOBODY; at = search_op_after(&search->plays, at, limit)) {
        const struct search_op *play = search_op_at(&search->plays, at);
        const uint64_t rank = hash_mix(at, search->round);
        if (rank <= floor || rank >= least || !is_its_turn(search, play)) {
            continue;
        }
        if (detours_of(search, play) > search->round % DETOURS_MAX) {
            search->has_left_out = true;
            continue;
        }
        best = at;
        least = rank;
    }
    return best;
}

static uint32_t option_after(struct search *search, uint32_t after)
{
    if (search->round != EVERYTHING) {
        return guess_after(search, after);
    }
    const uint64_t limit = first_to_finish(search)->finish;
    uint32_t option = after == NOBODY ? search->plays.count + PLAY_OPTION : after;
    do {
        option = search_op_after(&search->plays, option, limit);
    } while (option != NOBODY && !is_its_turn(search, search_op_at(&search->plays, option)));
    return option;
}

/* The next operation to try after this one failed: first by finish time, then the optional ones.
 * Returns NOBODY if none is left. `after` is NOBODY for the first try. */
static uint32_t candidate_after(struct search *search, uint32_t after)
{
    if (after != NOBODY && search_op_at(&search->plays, after)->kind == PLAY_OPTION) {
        return option_after(search, after);
    }
    const uint64_t limit = first_to_finish(search)->finish;
    const uint64_t floor = after == NOBODY ? 0 : search_op_at(&search->plays, after)->finish;
    uint64_t finish = OP_HISTORY_PENDING;
    uint32_t best = NOBODY;
    for (uint32_t at = search->plays.count + PLAY_CHANGE;
         (at = search_op_after(&search->plays, at, limit)) != NOBODY;) {
        const struct search_op *play = search_op_at(&search->plays, at);
        if (play->finish > floor && play->finish < finish && is_its_turn(search, play)) {
            best = at;
            finish = play->finish;
        }
    }
    return best != NOBODY ? best : option_after(search, NOBODY);
}

/* ------------------------------------------------------------------------------------- in words */

/* Records the store's value where it differs from the response of the stuck operation. */
static void note_store(struct search *search, const struct search_op *stuck)
{
    struct search_answer *answer = search->answer;
    const uint32_t changes = search->machine->changes.count;
    uint32_t step = search_op_operation(&search->plays, stuck)->first_step;
    if (answer->has_more || perform(search, stuck, &step)) {
        sequential_spec_undo(search->machine, changes);
        return;
    }
    const struct op_history_step *refuser = vec_at(&search->machine->op_history->steps, step);
    struct text text;
    text_init(&text);
    sequential_spec_print(&text, search->machine, refuser->key);
    bool is_known = false;
    for (uint32_t i = 0; i < answer->found_count; i++) {
        is_known = is_known || strcmp(text_of(&answer->found[i]), text_of(&text)) == 0;
    }
    answer->has_more = !is_known && answer->found_count == SEARCH_SHOWN_MAX;
    if (!is_known && !answer->has_more) {
        text_add(&answer->found[answer->found_count++], text_of(&text));
    }
    text_release(&text);
}

/* Nothing can be placed here: the one that finishes first is stuck. That which finishes last of all
 * those is the one that no order explains. */
static void note_end(struct search *search)
{
    struct search_answer *answer = search->answer;
    const struct search_op *stuck = first_to_finish(search);
    if (stuck->finish < search->best) {
        return;
    }
    if (stuck->finish > search->best) {
        search->best = stuck->finish;
        answer->stuck = stuck->operation;
        answer->placed = 0;
        answer->last_count = 0;
        answer->has_more = false;
        for (uint32_t i = 0; i < answer->found_count; i++) {
            text_clear(&answer->found[i]);
        }
        answer->found_count = 0;
    }
    const uint32_t placed = search->placements.count;
    if (placed > answer->placed) {
        answer->placed = placed;
        answer->last_count = placed < SEARCH_SHOWN_MAX ? placed : SEARCH_SHOWN_MAX;
        for (uint32_t i = 0; i < answer->last_count; i++) {
            const struct placement *placement =
                vec_at(&search->placements, placed - answer->last_count + i);
            answer->last[i] = search_op_at(&search->plays, placement->play)->operation;
        }
    }
    note_store(search, stuck);
}

static enum finding_verdict explore(struct search *search, uint64_t budget)
{
    uint32_t after = NOBODY;
    bool is_new = true;
    while (search->answer->steps < budget) {
        if (is_new) {
            place_looks(search);
            if (search->required == 0) {
                return FINDING_NONE;
            }
            after = was_reached(search) ? EXHAUSTED : NOBODY;
        }
        const uint32_t next = after == EXHAUSTED ? NOBODY : candidate_after(search, after);
        if (next != NOBODY) {
            is_new = try_to_place(search, next);
            after = next;
            continue;
        }
        if (after != EXHAUSTED) {
            note_end(search);
        }
        is_new = false;
        after = take_back(search);
        if (after == NOBODY) {
            return FINDING_VIOLATED;
        }
    }
    return FINDING_UNKNOWN;
}

static void begin_again(struct search *search)
{
    while (take_back(search) != NOBODY) {
    }
    memset(search->reached, 0, search->reached_size * sizeof(*search->reached));
    search->reached_count = 0;
    search->has_left_out = false;
    search->best = 0;
}

/* Money that may have been moved or not: guesses that pay a debt, in another order each time, find
 * an order of a hundred such operations in thousands of steps or not at all. So there are many
 * short rounds, every fifth of which leaves out nothing; after half of the budget everything is
 * tried. */
static enum finding_verdict guess(struct search *search)
{
    const uint64_t budget = search->question->step_budget;
    const uint64_t share = budget / ROUND_SHARE + 4 * (uint64_t)search->plays.count;
    bool has_debts = false;
    for (uint32_t i = 0; i < search->plays.count && !search->question->is_told; i++) {
        const struct search_op *play = search_op_at(&search->plays, i);
        has_debts = has_debts ||
                    (play->kind == PLAY_OPTION && search_heuristic_are_known(&search->plays, play));
    }
    for (uint32_t i = 0; has_debts && search->answer->steps + share < budget / 2; i++) {
        search->round = i % (DETOURS_MAX + 1) == DETOURS_MAX ? EVERYTHING : i;
        const enum finding_verdict verdict = explore(search, search->answer->steps + share);
        if (verdict == FINDING_NONE || (verdict == FINDING_VIOLATED && !search->has_left_out)) {
            return verdict;
        }
        begin_again(search);
    }
    search->round = EVERYTHING;
    return explore(search, budget);
}

void search_init(struct search_answer *answer)
{
    *answer = (struct search_answer){.verdict = FINDING_UNKNOWN, .stuck = NOBODY};
    for (uint32_t i = 0; i < SEARCH_SHOWN_MAX; i++) {
        text_init(&answer->found[i]);
    }
}

void search_release(struct search_answer *answer)
{
    for (uint32_t i = 0; i < SEARCH_SHOWN_MAX; i++) {
        text_release(&answer->found[i]);
    }
}

void search_run(struct sequential_spec *machine, const struct search_question *question,
                struct search_answer *answer)
{
    struct search search = {.machine = machine, .question = question, .answer = answer};
    search.plays.machine = machine;
    vec_init(&search.plays.items, sizeof(struct search_op), SEARCH_OPS_MAX);
    vec_init(&search.placements, sizeof(struct placement), SEARCH_OPS_MAX);
    search_prune_init(&search.needs, &search.plays);
    for (uint32_t i = 0; i < question->count; i++) {
        add_play(&search, i);
    }
    search.plays.count = search.plays.items.count;
    learn(&search);
    /* Pruning needs named values. Refused operations and scans over text keys name none. */
    if ((machine->ranked == NULL || machine->op_history->names.count == 0) &&
        !search.has_refusals) {
        search_prune_collect(&search.needs);
        drop_unseen(&search);
    }
    if (question->order == SEARCH_BY_CLIENT) {
        line_up(&search);
    }
    search_prune_begin(&search.needs, question->order == SEARCH_BY_TIME);
    make_lists(&search);
    if (question->order == SEARCH_BY_TIME) {
        find_twins(&search);
    }
    resize_memory(&search, REACHED_MIN);
    answer->verdict = guess(&search);
    sequential_spec_undo(machine, 0);
    vec_release(&search.plays.items);
    vec_release(&search.placements);
    search_prune_release(&search.needs);
    free(search.reached);
}
