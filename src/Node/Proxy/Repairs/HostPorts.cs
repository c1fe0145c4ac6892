using Microsoft.Extensions.Logging;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Node.Proxy.Commands;
using MiniKube.Node.Proxy.Iptables;

namespace MiniKube.Node.Proxy.Repairs;

/// <summary>Calls the CNI plugin <c>portmap</c> again for pods whose rules are gone. The rules are then the plugin's own, so the
/// container runtime removes them with the pod. Not thread-safe.</summary>
internal sealed class HostPorts(ICommandRunner commands, ILogger log)
{
    private const string Dispatch = "CNI-HOSTPORT-DNAT", Mark = "CNI-HOSTPORT-SETMARK", Masquerade = "CNI-HOSTPORT-MASQ";

    private static readonly string[] PluginFolders = ["/usr/lib/cni", "/usr/libexec/cni", "/opt/cni/bin"];

    private readonly Dictionary<string, PodAttachment> _restored = [];

    /// <summary>The kernel's generation and the pods at the last check that found no damage.</summary>
    private (uint?, string) _intact;

    /// <summary>A pod may have been in its teardown while its rules were restored. They would hide the next pod with that port.</summary>
    /// <exception cref="CommandException">The plugin failed.</exception>
    public async Task RemoveEndedAsync(IEnumerable<PodAttachment> pods, CancellationToken cancellationToken)
    {
        foreach (var sandbox in _restored.Keys.Except(pods.Select(pod => pod.Sandbox)).ToList())
        {
            await CallAsync("DEL", _restored[sandbox], cancellationToken);
            _restored.Remove(sandbox);
        }
    }

    /// <exception cref="CommandException">The rules cannot be listed.</exception>
    public async Task<List<PodAttachment>> FindDamagedAsync(IReadOnlyList<PodAttachment> pods, CancellationToken cancellationToken)
    {
        // Reading the table takes seconds in a large cluster.
        var state = (commands.IptablesGeneration, Sandboxes: string.Join(' ', pods.Select(pod => pod.Sandbox)));
        if (state.IptablesGeneration is not null && state == _intact) return [];

        List<PodAttachment> damaged = [];
        foreach (var family in IpFamily.All.Where(f => pods.Any(pod => pod.HasHostPorts(f))))
        {
            var saved = await new ProcessIptables(commands, family).SaveAsync("nat", cancellationToken);
            var rules = saved.Split('\n')
                .Where(line => line.StartsWith("-A ", StringComparison.Ordinal) && line.Contains("CNI-", StringComparison.Ordinal))
                .ToLookup(line => line.Split(' ')[1]);
            damaged.AddRange(pods.Where(pod => pod.HasHostPorts(family) && !IsIntact(pod, rules)));
        }
        if (damaged.Count == 0) _intact = state;
        return [.. damaged.Distinct()];
    }

    /// <summary>The plugin adds only what is missing, and deletes the UDP flows that began without its rules.</summary>
    /// <exception cref="CommandException">The plugin failed.</exception>
    public async Task RestoreAsync(PodAttachment pod, CancellationToken cancellationToken)
    {
        _restored[pod.Sandbox] = pod;
        await CallAsync("ADD", pod, cancellationToken);
        log.PodRepaired("host ports", pod.Addresses[0].Pod);
    }

    private static bool IsIntact(PodAttachment pod, ILookup<string, string> rules)
    {
        var entry = rules[Dispatch].FirstOrDefault(rule => rule.Contains(pod.Sandbox, StringComparison.Ordinal));
        var own = RestoreScript.TargetOf(entry ?? "");
        return Leads("PREROUTING", Dispatch) && Leads("OUTPUT", Dispatch) && Leads(own, "DNAT")
            && (!Leads(own, Mark) || (Leads(Mark, "MARK") && Leads("POSTROUTING", Masquerade) && Leads(Masquerade, "MASQUERADE")));

        bool Leads(string chain, string target) => rules[chain].Any(rule => rule.Contains($" -j {target}", StringComparison.Ordinal));
    }

    private async Task CallAsync(string command, PodAttachment pod, CancellationToken cancellationToken)
    {
        var folder = Array.Find(PluginFolders, f => File.Exists($"{f}/portmap"))
            ?? throw new CommandException($"the CNI plugin portmap is not in {string.Join(" or ", PluginFolders)}");
        // The protocol requires a namespace, but this plugin does not enter it.
        string[] call = [$"CNI_COMMAND={command}", $"CNI_CONTAINERID={pod.Sandbox}", "CNI_NETNS=/nonexistent", "CNI_IFNAME=eth0",
            $"CNI_PATH={folder}", $"{folder}/portmap"];
        var result = await commands.RunAsync("env", call, pod.PortMapInput, cancellationToken);
        if (result.ExitCode != 0) throw new CommandException($"portmap {command}: {result.Output} {result.Error}");
    }
}
