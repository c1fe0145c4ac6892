using System.Collections.Concurrent;
using System.Diagnostics;
using MiniKube.Benchmarks.Store.Load;

namespace MiniKube.Benchmarks.Api;

/// <summary>One client changes the pod <c>p0</c> again and again, and many watch it. The latency is from the request to the arrival of
/// its event.</summary>
/// <param name="pods">The path of the pod's collection.</param>
/// <param name="stamp">Writes a timestamp into the pod's annotation <c>stamp</c>.</param>
internal sealed class WatchWorkload(ApiLoad load, string pods, Func<long, Task> stamp)
{
    private const int Watchers = 1000;
    private const int Writes = 200;

    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(5);

    public async Task<ApiResult[]> RoundAsync(bool protobuf)
    {
        var (latencies, open) = (new ConcurrentQueue<double>(), new List<Task>());
        var path = $"{pods}?watch=true&labelSelector=group%3Dg0&resourceVersion=0&fieldSelector=metadata.name%3Dp0";
        for (var i = 0; i < Watchers; i++)
            open.Add(ReadEventsAsync(await load.Server.OpenAsync(HttpMethod.Get, path, protobuf: protobuf), protobuf, latencies));

        var (start, clock) = (load.Cpu, Stopwatch.StartNew());
        for (var i = 0; i < Writes; i++) await stamp(Stopwatch.GetTimestamp());
        await Task.WhenAll(open).WaitAsync(Timeout);
        var (elapsed, cost) = (clock.Elapsed, load.Cpu.Since(start, latencies.Count));
        var events = Measurement.Of([.. latencies], elapsed, TimeSpan.Zero);
        var name = $"events to 1,000 watchers, {(protobuf ? "protobuf" : "JSON")}";
        return [new(name, events.Rate, "/s", cost, ApiResult.UsualGoal), new($"{name}: p99", events.P99, "ms")];
    }

    /// <summary>Returns when every write has arrived, in order.</summary>
    private static async Task ReadEventsAsync(HttpResponseMessage response, bool protobuf, ConcurrentQueue<double> latencies)
    {
        using var _ = response;
        await using var events = await response.Content.ReadAsStreamAsync();
        var buffer = new byte[16 * 1024];
        for (var (left, filled, previous) = (Writes, 0, 0L); left > 0;)
        {
            filled += await events.ReadAtLeastAsync(buffer.AsMemory(filled), 1);
            ReadOnlySpan<byte> unread = buffer.AsSpan(0, filled);
            while (ApiAnswers.TryReadEvent(ref unread, protobuf, out var written))
            {
                if (written is not { } at) continue;
                if (at <= previous) throw new InvalidDataException("a watch has repeated or reordered its events");
                latencies.Enqueue(Stopwatch.GetElapsedTime(at).TotalMilliseconds);
                (left, previous) = (left - 1, at);
            }

            unread.CopyTo(buffer);
            filled = unread.Length;
        }
    }
}
