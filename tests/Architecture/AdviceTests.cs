using System.Text.RegularExpressions;

namespace MiniKube.Architecture.Tests;

public sealed partial class AdviceTests
{
    /// <summary><c>mk reset</c> and another <c>--state</c> lead out of every state, and keep the data.</summary>
    [Fact]
    public void No_message_recommends_a_command_that_deletes_volumes() => Assert.Empty(Repository.SourceFiles()
        .Append(Path.Combine(Repository.Root, "deploy/packages/maintainer-script"))
        .Where(file => Deletion().IsMatch(File.ReadAllText(file))).Select(Repository.Relative));

    /// <summary>An example that starts a simulated cluster needs no root for any of its commands. One page is such an example as a whole,
    /// and GuideTests runs it as an ordinary user.</summary>
    [Fact]
    public void Examples_have_sudo_where_a_command_needs_root()
    {
        var rootCommands = File.ReadLines(Path.Combine(Repository.Root, "deploy/bundle/root-commands.txt"))
            .Where(line => line is [not ('#' or '!'), ..]).ToList();

        Assert.Contains("up", rootCommands);
        LinkTests.AssertNone(
            from page in DocumentTests.Pages(new DirectoryInfo(Repository.Root))
            where Repository.Relative(page) != "docs/test/simulated-cluster.md"
            from block in Markdown.CodeBlocks(File.ReadAllText(page))
            where !block.Contains("mk up --simulated", StringComparison.Ordinal)
            from arguments in ArgumentsWithoutSudo().Matches(block)
            where rootCommands.Exists(command => $"{arguments.Value} ".StartsWith(command + " ", StringComparison.Ordinal))
            select $"{Repository.Relative(page)}: mk {arguments.Value}");
    }

    [GeneratedRegex(@"(?<=(^|[$&|;]) *(\./)?mk )[^\n#&|;]+", RegexOptions.Multiline)]
    private static partial Regex ArgumentsWithoutSudo();

    [GeneratedRegex(@"^(?! *//).*\bdown (--wipe|-v)\b", RegexOptions.Multiline)]
    private static partial Regex Deletion();
}
