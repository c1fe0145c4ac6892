using System.Text.RegularExpressions;
using MiniKube.EndToEnd.Tests.Machine;

namespace MiniKube.EndToEnd.Tests.Guide;

/// <summary>A block of commands on a page of the guide, under its heading, with the output that the page shows for it.</summary>
internal sealed record GuideStep(string Heading, string Commands, string? Output)
{
    /// <summary>Only a block whose comment tells the reader to repeat it gets more than one attempt.</summary>
    public bool IsRepeated => Commands.Contains("# repeat", StringComparison.Ordinal);

    public bool ShowsError => Output?.StartsWith("error", StringComparison.OrdinalIgnoreCase) ?? false;

    public async Task RunAsync(Func<string, Task<ToolResult>> run) => await Shell.UntilAsync($"the page is right about\n{Commands}",
        async () =>
        {
            var result = await run($"exec 2>&1\n{Commands}");
            var missing = ShownOutput.FirstMissingLine(Output ?? "", result.Output);
            return (missing is null && result.ExitCode != 0 == ShowsError,
                $"exit code {result.ExitCode}; missing line: {missing ?? "none"}\n{result.Output}{result.Error}");
        }, IsRepeated ? null : TimeSpan.Zero);
}

/// <summary>Reads the <c>sh</c> blocks of a page. A <c>text</c> block directly after one is its output.</summary>
internal static partial class GuidePage
{
    public static List<GuideStep> Steps(string path)
    {
        var page = File.ReadAllText(Path.Combine(LocalClusterFixture.Root, "docs", path));
        var blocks = Block().Matches(page);
        Assert.NotEmpty(blocks);
        Assert.Equal(Fence().Count(page), blocks.Sum(block => Fence().Count(block.Value)));
        return [.. blocks.Select(block => new GuideStep(Heading().Matches(page[..block.Index])[^1].Groups[1].Value,
            block.Groups["commands"].Value, block.Groups["output"] is { Success: true } output ? output.Value : null))];
    }

    [GeneratedRegex(@"^```sh\n(?<commands>[\s\S]*?)^```\n(\n```text\n(?<output>[\s\S]*?)^```\n)?", RegexOptions.Multiline)]
    private static partial Regex Block();

    [GeneratedRegex("^ *```", RegexOptions.Multiline)]
    private static partial Regex Fence();

    [GeneratedRegex("^#+ (.*)", RegexOptions.Multiline)]
    private static partial Regex Heading();
}
