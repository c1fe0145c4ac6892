using System.Globalization;
using System.Text.RegularExpressions;

namespace MiniKube.Machinery.Api.Schema;

/// <summary>What the format <c>duration</c> allows besides the notation of Go: <c>30d</c>, <c>22 ns</c>, <c>1 week 2 days</c>.</summary>
internal static partial class WordDuration
{
    private const int Longest = 200;
    private const long Second = 1_000_000_000;

    public static bool TryParse(string text, out long nanoseconds)
    {
        nanoseconds = 0;
        if (text.Length > Longest || Parts().Match(text) is not { Success: true, Groups: var groups }) return false;
        Int128 sum = 0;
        foreach (var (number, unit) in groups["number"].Captures.Zip(groups["unit"].Captures))
        {
            if (UnitOf(unit.Value.ToLowerInvariant()) is not { } factor) return false;
            sum += Int128.Parse(number.ValueSpan, CultureInfo.InvariantCulture) * factor;
        }

        nanoseconds = sum > long.MaxValue ? 0 : (long)sum;
        return sum <= long.MaxValue;
    }

    private static long? UnitOf(string unit) => unit switch
    {
        "ns" or "nano" or "nanos" or "nanosecond" or "nanoseconds" => 1,
        "us" or "µs" or "micro" or "micros" or "microsecond" or "microseconds" => 1000,
        "ms" or "milli" or "millis" or "millisecond" or "milliseconds" => 1_000_000,
        "s" or "sec" or "secs" or "second" or "seconds" => Second,
        "m" or "min" or "mins" or "minute" or "minutes" => 60 * Second,
        "h" or "hr" or "hour" or "hours" => 3600 * Second,
        "d" or "day" or "days" => 24 * 3600 * Second,
        "w" or "wk" or "week" or "weeks" => 7 * 24 * 3600 * Second,
        _ => null,
    };

    [GeneratedRegex(@"^(?:(?<number>[0-9]{1,19}) *(?<unit>[A-Za-zµ]+) *)+\z")]
    private static partial Regex Parts();
}
