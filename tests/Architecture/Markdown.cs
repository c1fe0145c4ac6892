using System.Text.RegularExpressions;

namespace MiniKube.Architecture.Tests;

/// <summary>Reads the parts of a Markdown page that tests check.</summary>
internal static partial class Markdown
{
    /// <summary>The targets of links and images, with their anchors. URLs are left out.</summary>
    public static IEnumerable<string> Links(string page) =>
        Link().Matches(InlineCode().Replace(CodeBlock().Replace(page, ""), "")).Select(link => link.Groups["target"].Value);

    /// <summary>The anchors that GitHub gives the headings. A repeated heading gets a number.</summary>
    public static IEnumerable<string> Anchors(string page) => Heading().Matches(CodeBlock().Replace(page, ""))
        .GroupBy(heading => NotInAnchor().Replace(heading.Groups[1].Value, "").Replace(' ', '-').ToLowerInvariant())
        .SelectMany(same => same.Select((_, index) => index == 0 ? same.Key : $"{same.Key}-{index}"));

    public static IEnumerable<string> CodeBlocks(string page) => CodeBlock().Matches(page).Select(block => block.Value);

    [GeneratedRegex(@"\]\((?<target>[^):\s]+)(?: ""[^""]*"")?\)|^\[[^\]\n]+\]: +(?<target>[^:\s]+)$", RegexOptions.Multiline)]
    private static partial Regex Link();

    [GeneratedRegex(@"^#+ +(.*\S)", RegexOptions.Multiline)]
    private static partial Regex Heading();

    [GeneratedRegex(@"\]\([^)]*\)|[^\w -]")]
    private static partial Regex NotInAnchor();

    [GeneratedRegex(@"```[\s\S]*?```")]
    private static partial Regex CodeBlock();

    [GeneratedRegex(@"`[^`\n]*`")]
    private static partial Regex InlineCode();
}
