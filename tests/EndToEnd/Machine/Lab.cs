namespace MiniKube.EndToEnd.Tests.Machine;

/// <summary>The machines of <c>Machines/lab</c>, and a user outside of their networks who has the files of this machine.</summary>
public sealed class Lab
{
    public const string OutsideAddress = "203.0.113.2";

    /// <summary>Must not start with the folder of <see cref="LocalClusterFixture"/>, which looks for leftovers by that.</summary>
    private static readonly string Prefix = Environment.GetEnvironmentVariable("MK_LAB") ?? "/var/lib/mk-test-lab";

    private readonly Dictionary<string, string> _environment = [];

    private string? _logs;

    /// <summary>The working folder of the user outside. It is deleted with the lab.</summary>
    public string Home => $"{_environment["MK_LAB"]}/home";

    private static string Script => $"{LocalClusterFixture.Root}/tests/EndToEnd/Machines/lab";

    public static string AddressOf(string machine) => $"192.168.{(machine is "m1" or "m2" ? 1 : 2)}.1{machine[1..]}";

    /// <summary>Labs that differ in these arguments have different folders and cgroups, so they can run side by side.</summary>
    /// <param name="package">Null for machines without MiniKube.</param>
    public async Task StartAsync(string? package, int machines)
    {
        var (option, name) = package is null ? ("", $"of-{machines}-without-package") : ($"--package {package}", $"of-{machines}");
        _environment["MK_LAB"] = $"{Prefix}-{name}";
        _environment["KUBECONFIG"] = $"{Home}/config";
        _logs = $"{LocalClusterFixture.Root}/artifacts/test-results/lab-{name}";
        (await Shell.RunAsync($"{Script} start --economize {option} {machines} && mkdir {Home}", _environment,
            Shell.BuildTimeout)).MustSucceed();
    }

    /// <param name="arguments">Those of the script, such as <c>unplug m1</c>.</param>
    public async Task DoAsync(string arguments) => (await Shell.RunAsync($"{Script} {arguments}", _environment)).MustSucceed();

    /// <summary>Runs a shell command as a user who may use sudo.</summary>
    public Task<ToolResult> RunAsync(string machine, string command) => ScriptAsync($"run {machine}", command);

    public async Task<ToolResult> MustRunAsync(string machine, string command) => (await RunAsync(machine, command)).MustSucceed();

    /// <summary>Runs a shell command as root in the files of a machine that is off.</summary>
    /// <returns>Its output.</returns>
    public async Task<string> OnDiskAsync(string machine, string command) =>
        (await ScriptAsync($"disk {machine}", command)).MustSucceed().Output;

    public Task<ToolResult> OutsideAsync(string command) => ScriptAsync("outside", $"cd {Home}; export HOME={Home}; {command}");

    /// <summary>Repeats a command on a machine until it succeeds and prints all texts.</summary>
    public Task<ToolResult> UntilAsync(string machine, string command, params string[] texts) =>
        RepeatAsync(() => RunAsync(machine, command), $"`{command}` on {machine}", texts);

    /// <summary>The same outside.</summary>
    public Task<ToolResult> UntilOutsideAsync(string command, params string[] texts) =>
        RepeatAsync(() => OutsideAsync(command), $"`{command}`", texts);

    /// <summary>The same on the router, which is in the subnet of every machine.</summary>
    public Task<ToolResult> UntilOnRouterAsync(string command, params string[] texts) =>
        RepeatAsync(() => ScriptAsync("router", command), $"`{command}` on the router", texts);

    /// <summary>Ends the lab, and keeps the logs of its machines in <c>artifacts/test-results</c>.</summary>
    public async Task StopAsync()
    {
        if (_logs is null) return;
        await Shell.RunAsync($"rm -rf {_logs}; {Script} logs {_logs}", _environment);
        await DoAsync("stop");
    }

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
