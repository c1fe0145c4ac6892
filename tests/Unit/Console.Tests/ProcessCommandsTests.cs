using Microsoft.Extensions.Logging.Abstractions;
using MiniKube.Addons.Console.Commands;
using MiniKube.Addons.Console.Configuration;
using MiniKube.Addons.Console.Watching;

namespace MiniKube.Console.Tests;

public sealed class ProcessCommandsTests
{
    private static readonly HashSet<string> Verbs = ["kill", "start", "cut"];
    private static readonly HashSet<string> Processes = ["store-1", "store-2"];

    [Theory]
    [InlineData("kill", "store-1", null, "kill store-1")]
    [InlineData("cut", "store-1", "store-2", "cut store-1 --from store-2")]
    [InlineData("down", "store-1", null, null)]
    [InlineData("kill", "--state=/", null, null)]
    [InlineData("kill", "store-9", null, null)]
    [InlineData("kill", "store-1", "store-2", null)]
    [InlineData("cut", "store-1", "-h", null)]
    public void Only_known_verbs_and_processes_are_accepted(string verb, string name, string? from, string? arguments)
    {
        var accepted = ProcessCommands.Arguments(new CommandRequest(verb, [name], from), Verbs, Processes);
        Assert.Equal(arguments, accepted is null ? null : string.Join(' ', accepted));
    }

    [Fact]
    public void Other_machines_are_not_offered_but_their_traffic_is_counted()
    {
        var feed = new ClusterFeed(new ConsoleOptions(), new OpenPages(), TimeProvider.System, NullLogger.Instance);
        feed.Show("""
            {"time": "2026-01-01T00:00:00Z", "problems": [], "verbs": [], "changes": [], "machines": [{}, {}], "processes": [
              {"name": "store-m1", "kind": "store", "node": "m1", "remote": false},
              {"name": "proxy-m2", "kind": "proxy", "node": "m2", "remote": true, "numbers": {"connections to 10.244.0.2:80": 7}}]}
            """);
        Assert.Equal(["m1", "store-m1"], feed.Processes.Order(StringComparer.Ordinal));
        Assert.Equal(7, feed.Connections![("m2", "10.244.0.2:80")]);
    }

    [Fact]
    public void Missing_members_of_the_request_are_refused()
    {
        Assert.Null(ProcessCommands.Arguments(new CommandRequest(null!, null!, null), Verbs, Processes));
        Assert.Null(ProcessCommands.Arguments(new CommandRequest("kill", [null!], null), Verbs, Processes));
        Assert.Null(ProcessCommands.Arguments(new CommandRequest("kill", [], null), Verbs, Processes));
    }
}
