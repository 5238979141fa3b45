// An ASP.NET Core key-value service: PUT and GET /KEY. It keeps its data in an append-only log.
using System.Collections.Concurrent;
using System.Text;
using System.Text.RegularExpressions;

var app = WebApplication.CreateBuilder(args).Build();
var flushToDisk = app.Configuration.GetValue<bool>("FlushToDisk");

// The brackets tell a complete record from one that a power loss has torn.
var values = new ConcurrentDictionary<long, long>();
foreach (Match record in Regex.Matches(File.ReadAllText("data.log"), @"\[(\d+) (\d+)\]"))
    values[long.Parse(record.Groups[1].Value)] = long.Parse(record.Groups[2].Value);
var log = new FileStream("data.log", FileMode.Append);

app.MapGet("/{key}", (long key) => values.TryGetValue(key, out var value) ? Results.Ok(value) : Results.NotFound());
app.MapPut("/{key}", async (long key, HttpRequest request) =>
{
    var value = long.Parse(await new StreamReader(request.Body).ReadToEndAsync());
    lock (log)
    {
        log.Write(Encoding.ASCII.GetBytes($"[{key} {value}]"));
        log.Flush(flushToDisk);
        values[key] = value;
    }
});
app.Run("http://*:8080");
