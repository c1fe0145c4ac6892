using System.Globalization;

namespace MiniKube.Machinery.Api.Cel.Values;

/// <summary>Durations, which are counted in nanoseconds.</summary>
public static class CelDuration
{
    private const long Second = 1_000_000_000;

    /// <summary>In seconds, as the conversion to a string has it: <c>5400s</c>, <c>0.5s</c>.</summary>
    public static string ToText(long nanoseconds)
    {
        var text = ((decimal)nanoseconds / Second).ToString("0.#########", CultureInfo.InvariantCulture);
        return text + "s";
    }
}
