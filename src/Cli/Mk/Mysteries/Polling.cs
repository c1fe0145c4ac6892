using MiniKube.Machinery.Api.Errors;

namespace MiniKube.Cli.Mk.Mysteries;

/// <summary>Repeats a step in a cluster that may be broken. The step returns what is still missing, or null when it is done.</summary>
internal static class Polling
{
    public static readonly TimeSpan Limit = TimeSpan.FromMinutes(5);
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(500);

    public static bool IsApiFailure(Exception e) => e is StatusException or HttpRequestException or IOException or TimeoutException;

    /// <summary>Runs the step at least once, and returns its last result.</summary>
    public static async Task<string?> RepeatAsync(Func<Task<string?>> step, TimeSpan limit, TimeProvider time,
        CancellationToken cancellationToken)
    {
        for (var begin = time.GetTimestamp(); ; await Task.Delay(Interval, time, cancellationToken))
        {
            string? missing;
            try
            {
                missing = await step();
            }
            catch (Exception e) when (IsApiFailure(e))
            {
                missing = e.Message;
            }

            if (missing is null || time.GetElapsedTime(begin) >= limit) return missing;
        }
    }

    /// <exception cref="CommandException">The step was not done within <see cref="Limit"/>.</exception>
    public static async Task RequireAsync(Func<Task<string?>> step, TimeProvider time, CancellationToken cancellationToken)
    {
        if (await RepeatAsync(step, Limit, time, cancellationToken) is { } missing)
            throw new CommandException($"gave up after {Limit.TotalMinutes:0} minutes: {missing}");
    }
}
