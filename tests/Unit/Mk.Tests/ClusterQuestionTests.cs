using MiniKube.Cli.Mk;
using MiniKube.Cli.Mk.StoreAccess;
using MiniKube.Machinery.Cluster.Processes;

namespace MiniKube.Mk.Tests;

public sealed class ClusterQuestionTests
{
    private const string Clusters = "b has backups of 2 clusters:\n  1. cluster a\n  2. cluster b";

    private static readonly ToolResult Fetch =
        new("mk-store fetch b", ClusterQuestion.ExitCode, "b/first.db\nb/second.db\n", $"Error: {Clusters}\nTo choose, name a file\n");

    [Fact]
    public async Task A_user_at_a_terminal_chooses_by_number()
    {
        using var terminal = new StringReader(" 2\n");
        await using var screen = new StringWriter();

        var chosen = await new ClusterQuestion { Terminal = terminal, Error = screen }.AskAsync(Fetch, CancellationToken.None);

        Assert.Equal("b/second.db", chosen);
        Assert.Equal($"{Clusters}\nWhich cluster do you want to restore? [1-2] ", screen.ToString());
    }

    [Theory]
    [InlineData("")]
    [InlineData("\n")]
    [InlineData("0\n")]
    [InlineData("3\n")]
    [InlineData("yes\n")]
    public async Task Any_other_answer_chooses_nothing(string answer)
    {
        using var terminal = new StringReader(answer);
        var question = new ClusterQuestion { Terminal = terminal, Error = TextWriter.Null };

        await Assert.ThrowsAsync<CommandException>(() => question.AskAsync(Fetch, CancellationToken.None));
    }

    [Fact]
    public async Task Without_a_terminal_the_error_says_how_to_choose()
    {
        var question = new ClusterQuestion { Terminal = null };

        var error = await Assert.ThrowsAsync<CommandException>(() => question.AskAsync(Fetch, CancellationToken.None));

        Assert.Equal($"{Clusters}\nTo choose, name a file", error.Message);
    }
}
