namespace MiniKube.EndToEnd.Tests.Machine;

/// <summary>The machines of <c>Machines/lab</c>, and a user outside of their networks who has the files of this machine.</summary>
public sealed class Lab
{
    /// <summary>Must not start with the folder of <see cref="LocalClusterFixture"/>, which looks for leftovers by that.</summary>
    private const string Root = "/var/lib/mk-test-lab";

    /// <summary>The working folder of the user outside. It is deleted with the lab.</summary>
    public const string Home = $"{Root}/home";

    public const string OutsideAddress = "203.0.113.2";

    /// <summary>Gives the machines the settings with which <c>tests/run</c> saves CPU time.</summary>
    private const string Economize = """
        sudo tee /etc/environment >/dev/null && echo 'Defaults env_file=/etc/environment' | sudo tee /etc/sudoers.d/environment >/dev/null
        """;

    private readonly Dictionary<string, string> _environment = new() { ["MK_LAB"] = Root, ["KUBECONFIG"] = $"{Home}/config" };

    private static string Script => $"{LocalClusterFixture.Root}/tests/EndToEnd/Machines/lab";

    public static string AddressOf(string machine) => $"192.168.{(machine is "m1" or "m2" ? 1 : 2)}.1{machine[1..]}";

    public async Task StartAsync(string package) => (await Shell.RunAsync($$"""
        set -e
        {{Script}} start && {{Script}} install {{package}} && mkdir {{Home}}
        for machine in m1 m2 m3 m4; do
          { env | grep -E '^(DOTNET_(TC_|Tiered|Enable)|GOGC=)' || true; printf '%s=/dev/null\n' SSL_CERT_FILE SSL_CERT_DIR; } |
            {{Script}} run $machine "{{Economize}}"
        done
        """, _environment, Shell.BuildTimeout)).MustSucceed();

    /// <param name="arguments">Those of the script, such as <c>unplug m1</c>.</param>
    public async Task DoAsync(string arguments) => (await Shell.RunAsync($"{Script} {arguments}", _environment)).MustSucceed();

    /// <summary>Runs a shell command as a user who may use sudo.</summary>
    public Task<ToolResult> RunAsync(string machine, string command) => ScriptAsync($"run {machine}", command);

    public Task<ToolResult> OutsideAsync(string command) => ScriptAsync("outside", $"cd {Home}; export HOME={Home}; {command}");

    /// <summary>Repeats a command on a machine until it succeeds and prints all texts.</summary>
    public Task<ToolResult> UntilAsync(string machine, string command, params string[] texts) =>
        RepeatAsync(() => RunAsync(machine, command), $"`{command}` on {machine}", texts);

    /// <summary>The same outside.</summary>
    public Task<ToolResult> UntilOutsideAsync(string command, params string[] texts) =>
        RepeatAsync(() => OutsideAsync(command), $"`{command}`", texts);

    /// <summary>Copies the logs of all machines to <c>artifacts/test-results/lab</c>.</summary>
    public static Task SaveLogsAsync() => Shell.RunAsync($"""
        logs={LocalClusterFixture.Root}/artifacts/test-results/lab; rm -rf $logs; mkdir -p $logs; cp {Root}/m?/lib/mk/logs/*.log $logs
        """);

    private static async Task<ToolResult> RepeatAsync(Func<Task<ToolResult>> run, string what, string[] texts)
    {
        ToolResult? result = null;
        await Shell.UntilAsync($"{what} succeeds and says \"{string.Join("\", \"", texts)}\"", async () =>
        {
            result = await run();
            return (result.ExitCode == 0 && texts.All(t => result.Output.Contains(t, StringComparison.Ordinal)),
                result.Output + result.Error);
        }, Shell.BuildTimeout);
        return result!;
    }

    private async Task<ToolResult> ScriptAsync(string where, string command)
    {
        var environment = new Dictionary<string, string>(_environment) { ["COMMAND"] = command };
        var result = await Shell.RunAsync($"{Script} {where} \"$COMMAND\"", environment, Shell.BuildTimeout);
        return result with { Command = $"{where}: {command}" };
    }
}
