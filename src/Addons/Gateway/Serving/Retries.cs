using Microsoft.AspNetCore.Http;
using MiniKube.Addons.Gateway.Routing;

namespace MiniKube.Addons.Gateway.Serving;

/// <summary>Repeats a request as the <c>retry</c> of its rule asks.</summary>
internal static class Retries
{
    /// <summary>The wait doubles after each attempt, up to this multiple of the first one.</summary>
    private const int MaxBackoffFactor = 10;

    /// <param name="forward">Makes one attempt. It drops a response for whose status the predicate holds, and returns whether the client
    /// has got a response.</param>
    /// <param name="cancellationToken">The timeout of the route.</param>
    public static async Task RunAsync(HttpContext http, RetryPolicy policy, RecordedBody body,
        Func<Predicate<int>, CancellationToken, Task<bool>> forward, CancellationToken cancellationToken)
    {
        for (var attempt = 0; ; attempt++)
        {
            var isLast = attempt >= policy.Retries;
            using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
            if (policy.AttemptTimeout is { } timeout) limit.CancelAfter(timeout);
            var isAnswered = await forward(status => !isLast && body.CanRewind && policy.Codes.Contains(status), limit.Token);
            if (isAnswered || isLast || !body.CanRewind) return;

            using var either = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, http.RequestAborted);
            var backoff = policy.Backoff * Math.Min(MaxBackoffFactor, Math.Pow(2, attempt));
            await Task.Delay(TimeSpan.FromTicks(Math.Min(backoff.Ticks, TimeSpan.TicksPerDay)), either.Token)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (either.IsCancellationRequested)
            {
                http.Response.StatusCode = StatusCodes.Status504GatewayTimeout;
                return;
            }

            http.Response.Clear();
            body.Rewind();
        }
    }
}
