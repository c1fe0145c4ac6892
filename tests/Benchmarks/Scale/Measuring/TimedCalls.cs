using System.Collections.Concurrent;
using System.Diagnostics;
using System.Net;
using System.Text;
using MiniKube.Benchmarks.Scale.Results;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Client.Rest;

namespace MiniKube.Benchmarks.Scale.Measuring;

/// <summary>The driver's own calls. A call that fails for a passing reason is repeated, and its time includes all attempts.</summary>
/// <param name="lists">Has its own connection, so that a large response does not delay other calls.</param>
internal sealed class TimedCalls(RawClient client, RawClient lists, Tally tally)
{
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(250);

    private readonly ConcurrentDictionary<Stopwatch, (Measure Measure, string Name)> _open = [];

    /// <returns>False if the object is missing, or exists already.</returns>
    /// <exception cref="StatusException">The request is not valid or not allowed.</exception>
    public Task<bool> SendAsync(HttpMethod method, string resource, string path, string? body, CancellationToken cancellationToken) =>
        TimeAsync(Measure.Call, $"{method} {resource} (driver)", async () =>
        {
            var type = body is null ? null : method == HttpMethod.Patch ? "application/merge-patch+json" : "application/json";
            var response = await client.SendAsync(method, path, Encoding.UTF8.GetBytes(body ?? ""), type, null, cancellationToken);
            var isExpected = method == HttpMethod.Post ? response.Status == HttpStatusCode.Conflict
                : method != HttpMethod.Patch && response.Status == HttpStatusCode.NotFound;
            return !isExpected && response.EnsureSuccess().IsSuccess;
        }, cancellationToken);

    /// <summary>Reads a whole list in protobuf, and does not decode it.</summary>
    public Task ListAsync(string what, string path, CancellationToken cancellationToken) =>
        TimeAsync(Measure.List, $"LIST {what} (driver)", async () =>
        {
            using var response = await lists.StreamAsync(HttpMethod.Get, path, "application/vnd.kubernetes.protobuf", cancellationToken);
            await response.Body.CopyToAsync(Stream.Null, cancellationToken);
            return true;
        }, cancellationToken);

    /// <summary>Counts the calls that have not ended, if they are too slow already.</summary>
    public void AddOverdue(Tally into)
    {
        foreach (var (clock, (measure, name)) in _open)
        {
            if (clock.Elapsed.TotalSeconds > Objective.Of(measure).Limit) into.Add(measure, name, clock.Elapsed.TotalSeconds);
        }
    }

    private async Task<bool> TimeAsync(Measure measure, string name, Func<Task<bool>> call, CancellationToken cancellationToken)
    {
        var clock = Stopwatch.StartNew();
        _open[clock] = (measure, name);
        while (true)
        {
            try
            {
                var result = await call();
                _open.TryRemove(clock, out _);
                tally.Add(measure, name, clock.Elapsed.TotalSeconds);
                return result;
            }
            catch (Exception e) when (e is HttpRequestException or IOException or StatusException { Code: 409 or 429 or >= 500 })
            {
                await Task.Delay(Pause, cancellationToken);
            }
        }
    }
}
