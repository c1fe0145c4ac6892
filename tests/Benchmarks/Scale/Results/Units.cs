using System.Globalization;

namespace MiniKube.Benchmarks.Scale.Results;

/// <summary>Numbers for people.</summary>
internal static class Units
{
    public static string Count(double number) => number.ToString("N0", CultureInfo.InvariantCulture);

    /// <param name="noun">In the singular.</param>
    public static string Count(double number, string noun) => Count(number) == "1" ? $"1 {noun}" : $"{Count(number)} {noun}s";

    public static string Time(double? seconds) => seconds switch
    {
        null => "–",
        < 0.9995 => Count(seconds.Value * 1000) + " ms",
        _ => seconds.Value.ToString(seconds < 10 ? "0.##" : "0", CultureInfo.InvariantCulture) + " s",
    };

    public static string Clock(double seconds) =>
        string.Create(CultureInfo.InvariantCulture, $"{(int)seconds / 60}:{(int)seconds % 60:00}");

    public static string Memory(double megabytes) =>
        megabytes < 1024 ? Count(megabytes) + " MB" : (megabytes / 1024).ToString("0.##", CultureInfo.InvariantCulture) + " GB";

    /// <summary>The 99th percentile of the first figure of a measure.</summary>
    public static string P99(List<Figure> figures, Measure measure) => Time(figures.Find(figure => figure.Measure == measure)?.P99);
}
