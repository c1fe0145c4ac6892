using System.Collections.Concurrent;
using System.Threading.Channels;
using Microsoft.AspNetCore.Http;

namespace MiniKube.Benchmarks.Scheduling;

/// <summary>The open watches of one resource. It has no history: a watch only gets the events that are sent while it is open.</summary>
internal sealed class WatchHub
{
    private readonly ConcurrentDictionary<Channel<string>, bool> _watches = new();
    private int _opened;

    /// <summary>How many watches were opened so far.</summary>
    public int Opened => Volatile.Read(ref _opened);

    /// <summary>The events that were not written yet.</summary>
    public int Backlog => _watches.Sum(w => w.Key.Reader.Count);

    /// <param name="metadata">The object for watches that ask for metadata only. If null, they get the whole object.</param>
    public void Send(string type, string json, Func<string>? metadata = null)
    {
        foreach (var (events, isPartial) in _watches)
            events.Writer.TryWrite($$"""{"type":"{{type}}","object":{{(isPartial ? metadata?.Invoke() ?? json : json)}}}{{'\n'}}""");
    }

    /// <summary>Makes all clients list again.</summary>
    public void Expire() => Send("ERROR",
        """{"kind":"Status","apiVersion":"v1","status":"Failure","reason":"Expired","code":410,"message":"too old resource version"}""");

    public async Task ServeAsync(HttpContext http, bool isPartial)
    {
        var events = Channel.CreateUnbounded<string>();
        _watches[events] = isPartial;
        Interlocked.Increment(ref _opened);
        try
        {
            await http.Response.StartAsync();
            await http.Response.Body.FlushAsync(http.RequestAborted);
            await foreach (var line in events.Reader.ReadAllAsync(http.RequestAborted))
            {
                await http.Response.WriteAsync(line, http.RequestAborted);
                if (events.Reader.Count == 0) await http.Response.Body.FlushAsync(http.RequestAborted);
            }
        }
        catch (OperationCanceledException)
        {
            // The client has ended the watch.
        }
        finally
        {
            _watches.TryRemove(events, out _);
        }
    }
}
