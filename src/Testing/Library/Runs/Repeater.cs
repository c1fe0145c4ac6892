using System.Net;
using System.Net.Sockets;
using MiniKube.Testing.Evidence;
using MiniKube.Testing.Reporting;

namespace MiniKube.Testing.Runs;

/// <summary>Repeats work that a slow machine or an error of MiniKube has spoiled, so that neither changes nor loses a verdict.</summary>
/// <param name="notice">Gets the reason for each repetition.</param>
internal sealed class Repeater(Action<string> notice)
{
    public const int MaxAttempts = 8;

    /// <summary>For a run that has stalled and yet passed. Otherwise a machine that always stalls would repeat each run many times.
    /// </summary>
    public const int MaxAttemptsIfPassed = 3;

    private volatile bool _hasWorked;

    public TimeSpan Pause { get; init; } = TimeSpan.FromSeconds(1);

    /// <param name="attempts">How many attempts a result is worth. It is 1 for a result that is not in doubt.</param>
    /// <exception cref="TestClusterException">The input is wrong, or the last attempt has failed.</exception>
    public async Task<T> RunAsync<T>(string name, Func<Task<T>> work, Func<T, int> attempts, CancellationToken cancellationToken)
    {
        for (var attempt = 1; ; attempt++)
        {
            string reason;
            try
            {
                var result = await work();
                _hasWorked = true;
                if (attempt >= attempts(result)) return result;
                reason = "the machine stood still for several seconds";
            }
            catch (Exception e) when (!cancellationToken.IsCancellationRequested && IsOurs(e))
            {
                if (attempt == MaxAttempts)
                    throw new TestClusterException($"MiniKube could not finish {name} in {MaxAttempts} attempts: {e.Message}", e);
                reason = Report.Shorten(e.Message.Split('\n')[0]);
            }

            notice($"Repeating {name}: {reason}");
            await Task.Delay(Pause * attempt, cancellationToken);
        }
    }

    /// <summary>A <see cref="SearchException"/> is the operator's or the scenario's. Any other error may come from wrong
    /// input, until the same input has worked once.</summary>
    private bool IsOurs(Exception e) => e is not SearchException && (_hasWorked || IsTransient(e));

    private static bool IsTransient(Exception? e) => e is not null && (IsTransient(e.InnerException)
        || e is TimeoutException or HttpRequestException or SocketException or OperationCanceledException
            or TestClusterException { StatusCode: >= HttpStatusCode.InternalServerError or HttpStatusCode.TooManyRequests });
}
