using MiniKube.Node.Simulator.Behaviors;

namespace MiniKube.Simulator.Tests.Behaviors;

public sealed class CommandAnswerTests
{
    [Theory]
    [InlineData("ls", "ls", true)]
    [InlineData("ls", "ls -l", false)]
    [InlineData("ls*", "ls", true)]
    [InlineData("sh -c *ping*", "sh -c set -e\nredis-cli ping", true)]
    [InlineData("*b*a*", "ab", false)]
    [InlineData("ab*bc", "abc", false)]
    [InlineData("echo $?", "echo $1", false)]
    [InlineData(@"*[a-z]\n", @"grep [a-z]\n", true)]
    public void Only_a_star_is_special_in_a_pattern(string pattern, string command, bool matches) =>
        Assert.Equal(matches, new CommandAnswer(pattern, "", "", 0).Matches(command));

    [Fact]
    public void Answers_are_read_from_YAML() => Assert.Equal([new("ls", "a\n", "", 0), new CommandAnswer("*", "", "unknown", 127)],
        CommandAnswer.ReadAll("- command: ls\n  stdout: |\n    a\n- {command: '*', stderr: unknown, exitCode: 127}"));
}
