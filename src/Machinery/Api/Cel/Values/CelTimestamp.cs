using System.Globalization;
using System.Text.RegularExpressions;

namespace MiniKube.Machinery.Api.Cel.Values;

/// <summary>A point in time from year 1 to year 9999.</summary>
/// <param name="Seconds">Since 1970, rounded down.</param>
/// <param name="Nanos">What is left of the second.</param>
public readonly partial record struct CelTimestamp(long Seconds, int Nanos) : IComparable<CelTimestamp>
{
    private const int Billion = 1_000_000_000;
    private static readonly long First = new DateTimeOffset(1, 1, 1, 0, 0, 0, TimeSpan.Zero).ToUnixTimeSeconds();
    private static readonly long Last = new DateTimeOffset(9999, 12, 31, 23, 59, 59, TimeSpan.Zero).ToUnixTimeSeconds();

    /// <summary>In UTC, without what is below 100 ns.</summary>
    public DateTime Utc => DateTime.UnixEpoch.AddSeconds(Seconds).AddTicks(Nanos / 100);

    public static CelTimestamp Of(DateTimeOffset time)
    {
        var ticks = time.UtcTicks - DateTime.UnixEpoch.Ticks;
        var seconds = (long)Math.Floor((decimal)ticks / TimeSpan.TicksPerSecond);
        return new(seconds, (int)(ticks - (seconds * TimeSpan.TicksPerSecond)) * 100);
    }

    /// <summary>Null where there is no such time.</summary>
    public static CelTimestamp? OfSeconds(long seconds) => seconds < First || seconds > Last ? null : new CelTimestamp(seconds, 0);

    /// <summary>Reads the form of RFC 3339 as Go does, which also allows an hour with one digit, a comma, and offsets up to 24:60.
    /// </summary>
    public static bool TryParse(string text, out CelTimestamp time)
    {
        time = default;
        if (!Form().IsMatch(text)) return false;
        var (start, end) = (text[12] == ':' ? 18 : 19, text.Length - (text[^1] == 'Z' ? 1 : 6));
        if (!DateTimeOffset.TryParseExact(text.AsSpan(0, start), "yyyy-MM-dd'T'H:mm:ss", CultureInfo.InvariantCulture,
            DateTimeStyles.AssumeUniversal, out var whole))
            return false;
        var nanos = 0;
        for (var i = start + 1; i <= start + 9; i++) nanos = (nanos * 10) + (i < end ? text[i] - '0' : 0);
        var offset = text[end] == 'Z' ? 0 : (text[end] == '-' ? -60 : 60) * ((60 * Number(end + 1)) + Number(end + 4));
        time = new(whole.ToUnixTimeSeconds() - offset, nanos);
        return OfSeconds(time.Seconds) is not null;

        int Number(int at) => int.Parse(text.AsSpan(at, 2), CultureInfo.InvariantCulture);
    }

    /// <summary>Null where the result is out of range.</summary>
    public CelTimestamp? Plus(long nanoseconds)
    {
        var (seconds, nanos) = Math.DivRem(nanoseconds, Billion);
        nanos += Nanos;
        seconds += Seconds;
        if (nanos < 0) (seconds, nanos) = (seconds - 1, nanos + Billion);
        if (nanos >= Billion) (seconds, nanos) = (seconds + 1, nanos - Billion);
        return seconds < First || seconds > Last ? null : new CelTimestamp(seconds, (int)nanos);
    }

    /// <summary>The nanoseconds between both; null where they are too many.</summary>
    public long? Minus(CelTimestamp other)
    {
        var difference = ((Int128)(Seconds - other.Seconds) * Billion) + (Nanos - other.Nanos);
        return difference > long.MaxValue || difference < long.MinValue ? null : (long)difference;
    }

    public int CompareTo(CelTimestamp other) => Seconds == other.Seconds ? Nanos.CompareTo(other.Nanos) : Seconds.CompareTo(other.Seconds);

    public override string ToString()
    {
        var text = DateTime.UnixEpoch.AddSeconds(Seconds).ToString("yyyy-MM-dd'T'HH:mm:ss", CultureInfo.InvariantCulture);
        return Nanos == 0 ? text + "Z" : $"{text}.{Nanos.ToString("D9", CultureInfo.InvariantCulture).TrimEnd('0')}Z";
    }

    [GeneratedRegex(@"^[0-9]{4}(-[0-9]{2}){2}T[0-9]{1,2}(:[0-9]{2}){2}([.,](?>[0-9]+))?(Z|[+-]([01][0-9]|2[0-4]):([0-5][0-9]|60))\z")]
    private static partial Regex Form();
}
