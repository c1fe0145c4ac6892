using MiniKube.Addons.Console.Commands;

namespace MiniKube.Console.Tests;

public sealed class MysteryCommandsTests
{
    [Theory]
    [InlineData("GET", "list", "", "list --output=json")]
    [InlineData("POST", "start", "", "start")]
    [InlineData("POST", "start", "launch-day", "start launch-day")]
    [InlineData("POST", "end", "", "end")]
    [InlineData("GET", "start", "", null)]
    [InlineData("POST", "verify", "all", null)]
    [InlineData("POST", "end", "launch-day", null)]
    [InlineData("POST", "start", "--help", null)]
    [InlineData("POST", "start", "launch-day\n", null)]
    [InlineData("POST", "", "", null)]
    public void Only_the_commands_of_the_page_are_run(string method, string verb, string name, string? expected) =>
        Assert.Equal(expected?.Split(' '), MysteryCommands.Arguments(method, verb, name));
}
