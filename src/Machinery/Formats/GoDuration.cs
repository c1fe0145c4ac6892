using System.Globalization;
using System.Text;

namespace MiniKube.Machinery.Formats;

/// <summary>Durations as Go writes them: <c>10s</c>, <c>1m30s</c>, <c>100ms</c>, <c>1.5h</c>.</summary>
public static class GoDuration
{
    private const long Second = 1_000_000_000;

    /// <summary>Rounds to the 100 nanoseconds that a <see cref="TimeSpan"/> counts in.</summary>
    public static bool TryParse(string text, out TimeSpan value)
    {
        var isValid = TryParseNanoseconds(text, out var nanoseconds);
        value = TimeSpan.FromTicks((long)Math.Round((decimal)nanoseconds / TimeSpan.NanosecondsPerTick));
        return isValid;
    }

    /// <summary>Accepts what Go's <c>time.ParseDuration</c> accepts: up to about 292 years, with an optional sign.</summary>
    public static bool TryParseNanoseconds(string text, out long nanoseconds)
    {
        nanoseconds = 0;
        var rest = text.AsSpan();
        var isNegative = rest.StartsWith("-");
        if (isNegative || rest.StartsWith("+"))
            rest = rest[1..];

        if (rest is "0")
            return true;

        if (rest.IsEmpty)
            return false;

        Int128 sum = 0;
        while (!rest.IsEmpty)
        {
            if (!TryReadPart(ref rest, out var part))
                return false;

            sum += isNegative ? -part : part;
        }

        if (sum < long.MinValue || sum > long.MaxValue)
            return false;

        nanoseconds = (long)sum;
        return true;
    }

    /// <summary>The shortest Go form: <c>1m30s</c>, <c>1h0m0s</c>, <c>100ms</c>, <c>0s</c>.</summary>
    public static string Format(TimeSpan value)
    {
        if (value == TimeSpan.Zero) return "0s";
        var text = new StringBuilder(value < TimeSpan.Zero ? "-" : "");
        value = value.Duration();
        if (value < TimeSpan.FromSeconds(1)) return text.Append(Invariant(value.TotalMilliseconds)).Append("ms").ToString();
        var hours = (long)value.TotalHours;
        if (hours > 0) text.Append(hours).Append('h');
        if (value.TotalMinutes >= 1) text.Append(value.Minutes).Append('m');
        return text.Append(Invariant(value.Ticks % TimeSpan.TicksPerMinute / (double)TimeSpan.TicksPerSecond)).Append('s').ToString();
    }

    /// <summary>Reads one number with its unit.</summary>
    private static bool TryReadPart(ref ReadOnlySpan<char> rest, out Int128 nanoseconds)
    {
        nanoseconds = 0;
        var digits = rest.IndexOfAnyExcept("0123456789.");
        if (digits <= 0)
            return false;

        var (unit, letters) = UnitOf(rest[digits..]);
        var isNumber = decimal.TryParse(rest[..digits], NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out var amount);
        if (letters == 0 || !isNumber || amount > ((decimal)long.MaxValue / unit) + 1)
            return false;

        rest = rest[(digits + letters)..];
        nanoseconds = (Int128)(amount * unit);
        return true;
    }

    private static (long Nanoseconds, int Letters) UnitOf(ReadOnlySpan<char> text) => text switch
    {
        ['n', 's', ..] => (1, 2),
        ['u' or 'µ' or 'μ', 's', ..] => (1000, 2),
        ['m', 's', ..] => (1_000_000, 2),
        ['s', ..] => (Second, 1),
        ['m', ..] => (60 * Second, 1),
        ['h', ..] => (3600 * Second, 1),
        _ => (0, 0),
    };

    private static string Invariant(double value) => value.ToString("0.######", CultureInfo.InvariantCulture);
}
