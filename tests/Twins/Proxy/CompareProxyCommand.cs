using MiniKube.Twins.Tests.Common;
using MiniKube.Twins.Tests.Scheduler.Inputs;
using MiniKube.Twins.Tests.Scheduler.Original;

namespace MiniKube.Twins.Tests.Proxy;

internal static class CompareProxyCommand
{
    private const int Rounds = 3;

    private const string Usage = """
        Usage: sudo ./mk compare proxy [--peer PATH] [--seeds A-B]
        Sends real packets through our proxy in both modes, and prints the differences. Each seed takes about two minutes.

          --peer PATH   compare Services with this kube-proxy; without it, only NetworkPolicies are compared, with an oracle
          --seeds A-B   the seeds of the objects (default 1)
        """;

    public static async Task<int> RunAsync(string[] args)
    {
        var options = args.Chunk(2).ToLookup(pair => pair[0], pair => pair.ElementAtOrDefault(1));
        if (args.Length % 2 != 0 || options.Any(option => option.Key is not ("--peer" or "--seeds")))
        {
            Console.WriteLine(Usage);
            return args is ["--help" or "-h"] ? 0 : 2;
        }

        var seeds = CommandInputs.Seeds(options["--seeds"].LastOrDefault() ?? "1");
        var peer = options["--peer"].LastOrDefault();
        if (peer is not null) CommandInputs.RequirePeer(peer);
        if (!Environment.IsPrivilegedProcess) throw new InputException("network namespaces need root; run this command with sudo");

        var differences = 0;
        foreach (var (seed, mode) in seeds.SelectMany(_ => (string[])["iptables", "nftables"], (seed, mode) => (seed, mode)))
            differences += await CompareAsync(seed, mode, peer is null ? null : Path.GetFullPath(peer));
        return differences == 0 ? 0 : 1;
    }

    /// <returns>The number of differences.</returns>
    private static async Task<int> CompareAsync(int seed, string mode, string? peer)
    {
        await using var api = ApiProcesses.Start();
        await api.PrepareAsync();
        var objects = new LabObjects(api);
        await objects.CreateNodesAsync();
        await using var ours = new NodeLab();
        await ours.CreateAsync(api, hasPodNetwork: true);
        string[] command = [TestedPrograms.Bundle + "/mk-proxy", $"--proxy-mode={mode}"];
        await ours.StartAsync(api, command);
        var differences = peer is null ? 0 : await CompareServicesAsync(peer);

        var policies = new PolicyTwin(api, objects, ours, new Draw(seed));
        await policies.CreateAsync();
        for (var round = 0; round < Rounds; round++) await policies.RoundAsync();
        return differences + Report($"policies, {policies.Denied} denied", policies.Compared, policies.Differences);

        async Task<int> CompareServicesAsync(string program)
        {
            await using var original = new NodeLab();
            await original.CreateAsync(api, hasPodNetwork: false);
            string[] theirs = [program, $"--proxy-mode={mode}", "--conntrack-max-per-core=0", "--oom-score-adj=0"];
            await original.StartAsync(api, theirs);
            var services = new ServiceTwin(objects, ours, original, new Draw(seed));
            await services.CreateAsync();
            for (var round = 0; round < Rounds; round++) await services.RoundAsync(() => services.ChangeAsync(share: 0.5));
            await services.RoundAsync(() => Task.WhenAll(ours.StartAsync(api, command), original.StartAsync(api, theirs)));
            return Report("Services", services.Compared, services.Differences);
        }

        int Report(string what, int compared, List<string> found)
        {
            found.ForEach(Console.WriteLine);
            Console.WriteLine($"seed {seed}, {mode}, {what}: {found.Count} of {compared} differ");
            return found.Count;
        }
    }
}
