using MiniKube.Machinery.Hosting.Options;

namespace MiniKube.Benchmarks.Charts;

/// <summary>The options of <c>mk bench chart</c>.</summary>
internal sealed record ChartOptions : IBenchmarkOptions
{
    [Flag("ratios", "Files that benchmarks have written with --ratios.")]
    public IReadOnlyList<string> Ratios { get; init; } = [];

    [Flag("title", "The heading of the chart.")]
    public string Title { get; init; } = "MiniKube as a multiple of the original (more is better)";

    public string? Validate() => this switch
    {
        { Ratios.Count: 0 } => "--ratios is required",
        _ when Ratios.Contains("") => "--ratios must not contain an empty path",
        _ => Svg.IsPrintable(Title) ? null : "--title must be UTF-8 text without control characters",
    };
}

/// <summary>Prints the ratios of several benchmarks as one SVG.</summary>
internal static class ChartCommand
{
    public static async Task<int> RunAsync(ChartOptions options)
    {
        try
        {
            await Console.Out.WriteAsync(RatioChart.Draw(options.Title, [.. options.Ratios.SelectMany(RatioFile.Read)]));
            return 0;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or FormatException)
        {
            await Console.Error.WriteLineAsync($"Error: --ratios: {e.Message}");
            return 2;
        }
    }
}
