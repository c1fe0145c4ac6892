using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Joining;
using MiniKube.Machinery.Cluster.Layout;
using MiniKube.Machinery.Cluster.Network;
using MiniKube.Machinery.Cluster.Pki;

namespace MiniKube.Cli.Mk.Commands.Machines;

/// <summary>What <c>mk init</c> and <c>mk join</c> print at their end.</summary>
internal static class JoinHints
{
    /// <summary>The command for another machine, which has the package.</summary>
    public static string Command(Member member, JoinToken token) =>
        $"sudo mk join {member.Machine.Address} --token {token.Text}" + (token.Key is null ? "" : " --control-plane")
        + member.StateFlag;

    public static async Task<string> OfInitAsync(Member member, Progress progress, TimeProvider time, CancellationToken cancellationToken)
    {
        await using var admin = member.Cluster.ConnectPatiently();
        var tokens = new JoinTokens(admin, member.Paths, time);
        var worker = await tokens.CreateAsync(false, JoinTokens.DefaultLifetime, "printed by mk init", cancellationToken);
        var server = await tokens.CreateAsync(true, JoinTokens.DefaultLifetime, "printed by mk init", cancellationToken);
        return $"""

            The cluster {await member.VerdictAsync(progress, cancellationToken)} To add a worker, run this on it:
              {Command(member, worker)}

            To add a machine to the control plane, run this on it. With three, any one can fail:
              {Command(member, server)}

            The tokens are valid for 24 hours; `{Installation.RootCommand} token create` makes new ones.{Recovery(member)}
            """ + await UsageAsync(member, progress, cancellationToken);
    }

    /// <param name="removed">The names of the machines that the recovery has removed.</param>
    public static async Task<string> OfRecoveryAsync(Member member, IReadOnlyList<string> removed, TimeProvider time,
        CancellationToken cancellationToken)
    {
        await using var admin = member.Cluster.ConnectPatiently();
        var token = await new JoinTokens(admin, member.Paths, time)
            .CreateAsync(true, JoinTokens.DefaultLifetime, "printed by mk store recover", cancellationToken);
        return $"""

            The cluster accepts writes again, and {member.Machine.Name} is its whole control plane.

            When {(removed.Count > 0 ? string.Join(" or ", removed) : "a lost machine")} returns, run both commands on it. It keeps its volumes and backups. A new machine needs only the second.
              sudo mk reset{member.StateFlag}
              {Command(member, token)}

            Join one machine at a time. The token is valid for 24 hours.
            """;
    }

    /// <param name="needsRestarts">False if only names or the address of the API have changed, which the agents follow.</param>
    public static string OfChange(Member member, bool hasNewBucket, bool needsRestarts) =>
        $"\nThe settings are changed on {member.Machine.Name}. "
        + Installation.Hint(hasNewBucket
            ? "Give the other machines of the control plane the same options, because the bucket's credentials stay on this one."
            : needsRestarts ? "If there are other machines, run `mk upgrade` on each in turn."
            : "The other machines follow by themselves. For other computers, `mk kubeconfig` prints a new file.")
        + (hasNewBucket ? Recovery(member) : "");

    public static async Task<string> OfJoinAsync(Member member, Progress progress, CancellationToken cancellationToken)
    {
        var machine = member.Machine;
        var count = ControlPlaneList.Load(member.Paths).Machines.Select(m => m.Name).Union([machine.Name]).Count();
        var role = machine.IsControlPlane ? "in the control plane" : "a worker";
        var quorum = !machine.IsControlPlane ? ""
            : count == 2 ? " It has 2 machines and needs both: add a third, so that one can fail."
            : $" It has {count} machines, of which {(count - 1) / 2} can fail.";
        return $"\n{machine.Name} is {role} after {progress.Elapsed.TotalSeconds:0.0}s."
            + quorum + await UsageAsync(member, progress, cancellationToken);
    }

    private static string Recovery(Member member) => member.Machine.Backups.Url is null ? "" : $"""


        A restore on a new machine needs this recovery key. Keep it somewhere else than in the cluster or the bucket:
          {ClusterKeys.EnsureSealed(member.Paths)}
        """;

    private static async Task<string> UsageAsync(Member member, Progress progress, CancellationToken cancellationToken)
    {
        var (spec, mk) = (member.Cluster.Spec, Installation.Command);
        var state = member.StateFlag;
        string?[] commands =
        [
            await member.ShareAsync(progress, cancellationToken),
            member.Machine.IsControlPlane ? "kubectl get nodes -o wide" : null,
            $"{$"{mk} status{state}",-30} # shows all machines and their processes",
            member.Machine.IsControlPlane ? $"{$"{mk} kubeconfig{state}",-30} # prints a kubeconfig for another computer" : null,
        ];
        string?[] paragraphs =
        [
            "To use the cluster:" + string.Concat(commands.OfType<string>().Select(command => $"\n  {command}")),
            ConsoleProcess.Url(spec, member.Paths) is { } url ? $"To see it, open the console on this machine:\n  {url}" : null,
            member.Machine.HasSystemd ? null : $"This machine has no systemd: after a reboot, run `{Installation.RootCommand} up{state}`.",
            await MachineFirewall.AdviceAsync(spec, cancellationToken),
        ];
        return string.Concat(paragraphs.OfType<string>().Select(text => $"\n\n{text}"));
    }
}
