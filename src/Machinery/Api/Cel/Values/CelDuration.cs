using System.Globalization;

namespace MiniKube.Machinery.Api.Cel.Values;

/// <summary>Durations, which are counted in nanoseconds, in the notation of Go: <c>1h30m</c>, <c>-1.5s</c>.</summary>
public static class CelDuration
{
    private const long Second = 1_000_000_000;

    public static bool TryParse(string text, out long nanoseconds)
    {
        nanoseconds = 0;
        var rest = text.AsSpan();
        var isNegative = rest.StartsWith("-");
        if (isNegative || rest.StartsWith("+")) rest = rest[1..];
        if (rest is "0") return true;
        if (rest.IsEmpty) return false;
        Int128 sum = 0;
        while (!rest.IsEmpty)
        {
            if (!TryReadPart(ref rest, out var part)) return false;
            sum += part;
            if (sum > (Int128)long.MaxValue + 1) return false;
        }

        if (isNegative) sum = -sum;
        nanoseconds = sum > long.MaxValue ? 0 : (long)sum;
        return sum <= long.MaxValue;
    }

    /// <summary>In seconds, as the conversion to a string has it: <c>5400s</c>, <c>0.5s</c>.</summary>
    public static string ToText(long nanoseconds)
    {
        var text = ((decimal)nanoseconds / Second).ToString("0.#########", CultureInfo.InvariantCulture);
        return text + "s";
    }

    private static bool TryReadPart(ref ReadOnlySpan<char> rest, out Int128 nanoseconds)
    {
        nanoseconds = 0;
        var length = rest.IndexOfAnyExcept("0123456789.");
        if (length <= 0 || !UnitOf(rest[length..], out var unit, out var unitLength)) return false;
        var number = rest[..length];
        rest = rest[(length + unitLength)..];
        if (!decimal.TryParse(number, NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out var amount))
            return false;
        if (amount > ((decimal)long.MaxValue / unit) + 1) return false;
        nanoseconds = (Int128)(amount * unit);
        return true;
    }

    private static bool UnitOf(ReadOnlySpan<char> text, out long nanoseconds, out int length)
    {
        (nanoseconds, length) = text switch
        {
            ['n', 's', ..] => (1L, 2),
            ['u' or 'µ' or 'μ', 's', ..] => (1000, 2),
            ['m', 's', ..] => (1_000_000, 2),
            ['s', ..] => (Second, 1),
            ['m', ..] => (60 * Second, 1),
            ['h', ..] => (3600 * Second, 1),
            _ => (0, 0),
        };
        return length > 0;
    }
}
