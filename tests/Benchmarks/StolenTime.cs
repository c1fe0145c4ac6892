using System.Globalization;

namespace MiniKube.Benchmarks;

/// <summary>The host of a virtual machine sometimes gives its processors to other guests for seconds. Rates then fall by half or more, for
/// whichever server is being measured. Such a measurement is repeated, whatever its result was.</summary>
internal static class StolenTime
{
    private const double Tolerated = 0.05;
    private const int Attempts = 4;

    /// <summary>The first undisturbed measurement, or the last one.</summary>
    public static async Task<T> AvoidAsync<T>(Func<Task<T>> measure)
    {
        for (var attempt = 1; ; attempt++)
        {
            var before = Read();
            var result = await measure();
            var after = Read();
            var share = (double)(after.Stolen - before.Stolen) / Math.Max(1, after.All - before.All);
            if (share <= Tolerated) return result;
            var consequence = attempt < Attempts ? "measuring again" : "the result is unreliable";
            await Console.Error.WriteLineAsync($"the host took {100 * share:F0}% of the CPU time; {consequence}");
            if (attempt == Attempts) return result;
        }
    }

    private static (long Stolen, long All) Read()
    {
        long[] ticks = [.. File.ReadLines("/proc/stat").First().Split(' ', StringSplitOptions.RemoveEmptyEntries)[1..9]
            .Select(t => long.Parse(t, CultureInfo.InvariantCulture))];
        return (ticks[^1], ticks.Sum());
    }
}
