// SPDX-License-Identifier: GPL-3.0-or-later
// Tasks of the thread pool lose deposits, because each waits between reading and writing the balance.
using System;
using System.Threading.Tasks;

var balance = 0;
var tasks = new Task[4];
for (var i = 0; i < tasks.Length; i++)
{
    tasks[i] = Task.Run(async () =>
    {
        for (var deposit = 0; deposit < 10; deposit++)
        {
            var seen = balance;
            await Task.Delay(Random.Shared.Next(3));
            balance = seen + 1;
            GC.KeepAlive(new byte[100_000]);
        }
    });
}
Task.WaitAll(tasks);
GC.Collect();
Console.WriteLine($"balance {balance}, hash {"bank".GetHashCode()}");
return balance == 40 ? 0 : 1;
