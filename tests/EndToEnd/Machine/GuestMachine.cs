namespace MiniKube.EndToEnd.Tests.Machine;

/// <summary>The Debian 13 of <c>Guest/guest</c>, with its own kernel.</summary>
internal sealed class GuestMachine
{
    private static readonly string Folder = $"{LocalClusterFixture.Root}/tests/EndToEnd/Guest";

    private readonly string _name;
    private readonly Dictionary<string, string> _environment;

    /// <param name="name">Guests with different names can run side by side.</param>
    public GuestMachine(string name) => (_name, _environment) = (name, new() { ["MK_GUEST"] = $"/var/lib/mk-test-guest-{name}" });

    /// <param name="arguments">Those of the script, such as <c>reboot</c>.</param>
    public async Task DoAsync(string arguments) =>
        (await Shell.RunAsync($"{Folder}/guest {arguments}", _environment, Shell.BuildTimeout)).MustSucceed();

    /// <summary>Runs a shell command as root. Repeats it while the balancer refuses connections, as it does when a busy guest has missed
    /// its health checks.</summary>
    /// <param name="input">A file beside the script.</param>
    public async Task<ToolResult> RunAsync(string command, string? input = null)
    {
        var environment = new Dictionary<string, string>(_environment) { ["COMMAND"] = command };
        var source = input is null ? "/dev/null" : $"{Folder}/{input}";
        ToolResult? result = null;
        await Shell.UntilAsync($"`{command}` reaches the API", async () =>
        {
            result = await Shell.RunAsync($"{Folder}/guest run \"$COMMAND\" <{source}", environment, Shell.BuildTimeout);
            return (!result.Error.StartsWith("Unable to connect to the server", StringComparison.Ordinal), result.Error);
        });
        return result! with { Command = command };
    }

    public async Task<ToolResult> MustRunAsync(string command, string? input = null) => (await RunAsync(command, input)).MustSucceed();

    /// <summary>Repeats a command until it succeeds and prints all texts.</summary>
    public Task UntilAsync(string command, params string[] texts) =>
        Shell.UntilAsync($"`{command}` succeeds and says \"{string.Join("\", \"", texts)}\"", async () =>
        {
            var result = await RunAsync(command);
            var saysAll = texts.All(t => result.Output.Contains(t, StringComparison.Ordinal));
            return (result.ExitCode == 0 && saysAll, result.Output + result.Error);
        });

    /// <summary>Ends the guest, and keeps its logs in <c>artifacts/test-results</c>.</summary>
    public async Task StopAsync()
    {
        var logs = $"{LocalClusterFixture.Root}/artifacts/test-results/guest-{_name}";
        await Shell.RunAsync($"rm -rf {logs}; {Folder}/guest logs {logs} </dev/null", _environment);
        await DoAsync("stop");
    }
}
