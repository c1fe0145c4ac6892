using System.CommandLine;
using System.CommandLine.Help;
using System.Diagnostics;
using System.Text.RegularExpressions;
using MiniKube.Machinery.Hosting.Files;
using MiniKube.Twins.Tests.Common;
using MiniKube.Twins.Tests.Kubelet.Cases;
using MiniKube.Twins.Tests.Kubelet.Cluster;
using MiniKube.Twins.Tests.Kubelet.Comparing;
using MiniKube.Twins.Tests.Kubelet.Simulated;

namespace MiniKube.Twins.Tests.Kubelet;

/// <summary><c>./mk compare kubelet</c>. It starts itself again inside <c>seal.sh</c>, and runs the cluster there.</summary>
internal static class CompareKubeletCommand
{
    private static readonly string[] NeededPrograms = ["containerd", "ctr", "busybox", "haproxy", "iptables", "unshare", "nsenter"];

    private static readonly Argument<string> Name = new("NAME")
    {
        Description = "a regular expression that selects cases by name; seeded ones are called seed-N",
        DefaultValueFactory = _ => ".",
    };

    private static readonly Option<FileInfo> Peer = new("--peer") { HelpName = "PATH", Description = "the original kubelet" };
    private static readonly Option<string> Seeds = new("--seeds") { HelpName = "A-B", Description = "add a case for each of these seeds" };
    private static readonly Option<int> AtOnce = new("--at-once") { Description = "cases at a time", DefaultValueFactory = _ => 6 };
    private static readonly Option<int> Attempts = new("--attempts")
    {
        Description = "how often to try a case that differs",
        DefaultValueFactory = _ => 2,
    };

    private static readonly Option<DirectoryInfo> Output = new("--out") { HelpName = "DIR", Description = "keep what both nodes showed" };
    private static readonly Option<DirectoryInfo> From = new("--from")
    {
        HelpName = "DIR",
        Description = "judge what --out has kept, without a cluster",
    };

    private static readonly Option<bool> Record = new("--record") { Description = "record the original for the tests of the simulator" };

    public static Task<int> RunAsync(string[] args)
    {
        var description = "Run our kubelet beside the original, and compare them. Needs root. Exits with 1 if a difference is not listed.";
        var command = new Command("kubelet", description) { Name, Peer, Seeds, AtOnce, Attempts, Output, From, Record };
        command.SetAction((given, _) => RunAsync(given, args));
        var mk = new Command("mk") { new HelpOption(), new Command("compare") { command } };
        return mk.Parse(["compare", "kubelet", .. args]).InvokeAsync(new() { ProcessTerminationTimeout = null });
    }

    private static async Task<int> RunAsync(ParseResult given, string[] args)
    {
        try
        {
            if (given.GetValue(From) is { } kept) return Conclude(given, Judge(kept, new Regex(given.GetValue(Name)!)));
            var cases = SelectCases(given);
            var peer = CheckRequirements(given);
            given.GetValue(Output)?.Create();
            if (Environment.GetEnvironmentVariable("MK_TWIN_WORK") is not { } work) return await RunSealedAsync(args);

            var bundle = Environment.GetEnvironmentVariable("MK_BUNDLE") ?? $"{TwinFiles.Folder}/../../artifacts/bundle";
            await using var cluster = new TwinCluster(work, Path.GetFullPath(bundle), peer);
            await cluster.StartAsync();
            await using var targets = new ProbeTargets();
            await targets.StartAsync();
            var run = new TwinRun(cluster, given.GetValue(AtOnce), given.GetValue(Output)?.FullName);
            return Conclude(given, await run.RunAsync(cases, given.GetValue(Attempts)));
        }
        catch (Exception e) when (e is InputException or ArgumentException or IOException or UnauthorizedAccessException)
        {
            await Console.Error.WriteLineAsync($"error: {e.Message}");
            return 2;
        }
    }

    private static List<KubeletCase> SelectCases(ParseResult given)
    {
        var seeds = given.GetValue(Seeds) is { } range ? CommandInputs.Seeds(range) : [];
        var seeded = seeds.Select(seed => new SeededCases(seed).Generate());
        var wanted = new Regex(given.GetValue(Name)!);
        var cases = KubeletCase.Written.Concat(seeded).Where(c => wanted.IsMatch(c.Name)).ToList();
        return cases.Count > 0 ? cases : throw new ArgumentException($"no case matches {wanted}");
    }

    /// <returns>The path of the original.</returns>
    private static string CheckRequirements(ParseResult given)
    {
        if (given.GetValue(Peer) is not { Exists: true } peer) throw new ArgumentException("--peer must name the original kubelet");
        CommandInputs.RequirePositive(AtOnce.Name, given.GetValue(AtOnce));
        CommandInputs.RequirePositive(Attempts.Name, given.GetValue(Attempts));
        if (given.GetValue(Output) is { } output) CommandInputs.RequireParent(output.FullName);
        if (!Environment.IsPrivilegedProcess) throw new IOException("this command needs root; run it with sudo");
        if (File.Exists("/sys/fs/cgroup/cgroup.controllers")) throw new IOException("this command needs a machine with cgroup v1");

        // The sealed cluster has no network to install them from.
        if (Array.Find(NeededPrograms, program => Programs.Find(program) is null) is { } missing)
            throw new IOException($"{missing} is not installed; `sudo ./mk up` installs what a cluster needs");
        return peer.FullName;
    }

    private static async Task<int> RunSealedAsync(string[] args)
    {
        using var process = Process.Start($"{TwinFiles.Folder}/Kubelet/Cluster/seal.sh", [Environment.ProcessPath!, "kubelet", .. args]);

        // The script gets Ctrl-C too, and cleans up.
        Console.CancelKeyPress += (_, key) => key.Cancel = true;
        await process.WaitForExitAsync();
        return process.ExitCode;
    }

    private static List<Verdict> Judge(DirectoryInfo kept, Regex wanted)
    {
        var attempts = CaseResult.Load(kept.FullName).Where(r => wanted.IsMatch(r.Name)).Select(r => r.Judge()).ToList();
        if (attempts.Count == 0) throw new ArgumentException($"{kept} has no result that matches {wanted}");
        foreach (var verdict in new Summary(attempts).Verdicts) Console.WriteLine(verdict);
        return attempts;
    }

    private static int Conclude(ParseResult given, IReadOnlyList<Verdict> attempts)
    {
        var summary = new Summary(attempts);
        summary.Print();
        if (given.GetValue(Record)) RecordedCase.Update(summary.Verdicts.Select(verdict => verdict.Result));
        return summary.Verdicts.All(verdict => verdict.IsAccepted) ? 0 : 1;
    }
}
