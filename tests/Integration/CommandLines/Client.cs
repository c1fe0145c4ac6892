using System.Diagnostics;
using System.Text.Json.Nodes;
using MiniKube.Integration.Tests.Parts;
using MiniKube.Machinery.Formats;
using MiniKube.Machinery.Formats.Yaml;

namespace MiniKube.Integration.Tests.CommandLines;

/// <summary>One of the two programs, with a proxy, a home folder and a kubeconfig of its own.</summary>
internal abstract class Client(HttpClient server) : IAsyncDisposable
{
    private readonly DryRunProxy _proxy = new(server);
    private string _kubeconfig = "";

    /// <summary>Also the working directory.</summary>
    protected TemporaryFolder Home { get; } = new();

    public async Task StartAsync(Fixtures fixtures)
    {
        await _proxy.StartAsync();
        fixtures.CopyFilesTo(Home.Path);
        _kubeconfig = (await File.ReadAllTextAsync(Home["kubeconfig"])).Replace("$SERVER", _proxy.Address, StringComparison.Ordinal);

        // kubectl is not on this PATH, so mk says when it would hand a line over.
        Directory.CreateDirectory(Home["bin"]);
        Directory.CreateDirectory(Home["tmp"]);
        foreach (string program in (string[])["diff", "sed"]) File.CreateSymbolicLink(Home[$"bin/{program}"], OnPath(program));
    }

    public static string OnPath(string program) => program.Contains('/') ? Path.GetFullPath(program)
        : Environment.GetEnvironmentVariable("PATH")!.Split(':').Select(folder => Path.Combine(folder, program)).FirstOrDefault(File.Exists)
            ?? throw new FileNotFoundException($"{program} is not on the PATH");

    /// <param name="cancellationToken">Kills the program.</param>
    public async Task<Outcome> RunAsync(Line line, CancellationToken cancellationToken)
    {
        _proxy.BeginLine();
        File.Delete(Home["kubeconfig.lock"]); // a killed kubectl can leave it
        await File.WriteAllTextAsync(Home["kubeconfig"], _kubeconfig, CancellationToken.None);
        var (code, output, error) = await ExecuteAsync(line.Words, cancellationToken);
        List<string> writes = [.. _proxy.Writes.Select(w => w.ToString())];
        string saved = await File.ReadAllTextAsync(Home["kubeconfig"], CancellationToken.None);
        List<string> edits = code is null || saved == _kubeconfig ? [] : Edits(Entries(_kubeconfig), Entries(saved));
        return new Outcome(Anonymous(string.Join('\n', [.. writes, .. edits])), code, Anonymous(output), Anonymous(error))
        {
            HasWritten = edits.Count > 0 || _proxy.Writes.Any(w => w is { IsQuestion: false, IsDryRun: false }),
        };
    }

    public virtual async ValueTask DisposeAsync()
    {
        await _proxy.DisposeAsync();
        Home.Dispose();
    }

    /// <returns>No exit code if the program was killed.</returns>
    protected abstract Task<(int? Code, string Output, string Error)> ExecuteAsync(string[] words, CancellationToken cancellationToken);

    protected Process Start(string program, IEnumerable<string> arguments)
    {
        var start = new ProcessStartInfo(program, arguments)
        {
            WorkingDirectory = Home.Path,
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        foreach (string name in start.Environment.Keys.Where(name => !name.StartsWith("DOTNET_", StringComparison.Ordinal)).ToList())
            start.Environment.Remove(name);
        (string, string)[] variables =
        [
            ("HOME", Home.Path), ("PATH", Home["bin"]), ("TMPDIR", Home["tmp"]), ("KUBECONFIG", Home["kubeconfig"]), ("TZ", "UTC"),
            ("KUBE_EDITOR", "sed -i -f editor.sed"), ("FROM_ENVIRONMENT", "inherited"), ("GOGC", "off"), ("GOMEMLIMIT", "400MiB"),
            ("KUBERNETES_MASTER", _proxy.Address), // in place of localhost:8080, which kubectl tries if it finds no cluster
        ];
        foreach (var (name, value) in variables) start.Environment[name] = value;
        return Process.Start(start)!;
    }

    private string Anonymous(string text) => text.Replace(Home.Path, "HOME", StringComparison.Ordinal)
        .Replace(new Uri(_proxy.Address).Authority, "SERVER", StringComparison.Ordinal);

    private static List<string> Edits(List<string> before, List<string> after) =>
        [.. before.Except(after).Select(e => $"kubeconfig loses {e}"), .. after.Except(before).Select(e => $"kubeconfig gains {e}")];

    /// <summary>The clusters, users, contexts and settings of a kubeconfig, in a fixed order.</summary>
    private static List<string> Entries(string kubeconfig) => [.. YamlDocuments.Parse(kubeconfig)[0].AsObject()
        .SelectMany(member => ((IEnumerable<JsonNode?>?)(member.Value as JsonArray) ?? [member.Value])
            .Where(entry => entry is not (null or JsonObject { Count: 0 })).Select(entry => $"{member.Key} {SortedJson.Write(entry)}"))
        .Order(StringComparer.Ordinal)];
}

/// <summary>Starts the real kubectl for each line.</summary>
internal sealed class KubectlClient(HttpClient server, string program) : Client(server)
{
    protected override async Task<(int? Code, string Output, string Error)> ExecuteAsync(string[] words,
        CancellationToken cancellationToken)
    {
        // The link gives the program its usual name, which is also its default field manager.
        if (!File.Exists(Home["kubectl"])) File.CreateSymbolicLink(Home["kubectl"], OnPath(program));
        using Process process = Start("/bin/sh", ["-c", "exec ./kubectl \"$@\" <stdin.yaml", "sh", .. words]);
        await using CancellationTokenRegistration kill = cancellationToken.Register(process.Kill);
        string[] texts = await Task.WhenAll(process.StandardOutput.ReadToEndAsync(CancellationToken.None),
            process.StandardError.ReadToEndAsync(CancellationToken.None));
        await process.WaitForExitAsync(CancellationToken.None);
        return (cancellationToken.IsCancellationRequested ? null : process.ExitCode, texts[0], texts[1]);
    }
}
