using MiniKube.Machinery.Api.Types.Apps;
using MiniKube.Machinery.Api.Types.Authorization;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Api.Types.Rbac;

namespace MiniKube.Cli.Mk.Mysteries.Cases;

/// <summary>The application is a private copy of the DNS add-on, because busybox cannot complete a handshake with the API.</summary>
internal sealed class MissingPermission() : Mystery("new-feature", Grade.Medium, "A new release runs, but never becomes ready")
{
    private const string Finder = "service-finder";
    private const string Discovery = "discovery.k8s.io";

    private static readonly (string Verb, string Group, string Resource)[] Excessive =
    [
        ("get", "", "secrets"), ("list", "", "secrets"), ("list", "", "configmaps"), ("create", "", "pods"), ("update", "", "services"),
        ("create", Discovery, "endpointslices"), ("update", Discovery, "endpointslices"), ("delete", Discovery, "endpointslices"),
    ];

    public override Story Tell(Cast cast) => new()
    {
        Report = $"""
            The new release of `{Finder}` in the namespace `{cast.Namespace}` runs, but never becomes ready. It passed all tests on the
            developer's machine, and we need its new feature today.
            """,
        Hints =
        [
            "What is the program waiting for? Its log tells you.",
            $"Who is the pod to the API server, and what may it do? See `kubectl auth can-i --list --as {User(cast, Finder)}`.",
            $"The ClusterRole `{Role(cast)}` lacks `list` and `watch` on `endpointslices` of the group `{Discovery}`. Add only these.",
        ],
        Cause = """
            The old release watched Endpoints, and the new one watches EndpointSlices. Somebody changed the resource in the ClusterRole, but
            not its API group. A rule for a resource that does not exist is valid, and allows nothing. The developer had tested as an
            administrator.
            """,
        Investigation = [cast.Kubectl($"logs deployment/{Finder} --tail=4"), $"kubectl get clusterrole {Role(cast)} -o yaml"],
        Repair =
        [
            $"kubectl patch clusterrole {Role(cast)} --type=json -p "
                + $$"""'[{"op":"replace","path":"/rules/1/apiGroups/0","value":"{{Discovery}}"}]'""",
        ],
    };

    public override async Task BreakAsync(Scene scene)
    {
        var (ns, role) = (scene.Cast.Namespace, Role(scene.Cast));
        var app = await AppAsync(scene);
        await scene.CreateAsync<ServiceAccount>(Finder, "");
        var rule = new PolicyRule { ApiGroups = [""], Resources = ["services"], Verbs = ["list", "watch"] };
        await scene.CreateAsync(
            new ClusterRole { Metadata = Scene.Owned(role), Rules = [rule, rule with { Resources = ["endpointslices"] }] });
        await scene.CreateAsync(new ClusterRoleBinding
        {
            Metadata = Scene.Owned(role),
            RoleRef = new() { ApiGroup = "rbac.authorization.k8s.io", Kind = "ClusterRole", Name = role },
            Subjects = [new() { Kind = "ServiceAccount", Name = Finder, Namespace = ns }],
        });
        await scene.DeployAsync(app);
        await scene.UntilEventAsync("Started");
        await scene.UntilAsync(async () =>
            (await scene.MkAsync($"logs -n {ns} deployment/{Finder}")).Output.Contains("forbidden", StringComparison.Ordinal));
    }

    public override async Task<string?> CheckAsync(Scene scene)
    {
        if (await scene.FindAsync<Deployment>(Finder) is not { } found) return Reasons.Removed;
        var account = Workloads.PodOf(found).ServiceAccountName ?? "default";
        foreach (var access in Excessive)
        {
            if (await MayAsync(scene, account, access)) return Reasons.Weakened;
        }

        return await scene.CheckAsync(await AppAsync(scene))
            ?? Reasons.Unless(await MayAsync(scene, account, ("list", Discovery, "endpointslices"))
                && await MayAsync(scene, account, ("watch", Discovery, "endpointslices")), Reasons.Cause);
    }

    /// <summary>Deletes the bindings that the learner has made only for the mystery's accounts. They would outlive the namespace, and
    /// grant their rights to the next one of its name.</summary>
    public override async Task RestoreObjectsAsync(Scene scene)
    {
        var bindings = scene.Client.Resource<ClusterRoleBinding>();
        var started = MysteryState.Find(scene.Cluster.Paths)?.Started;
        foreach (var binding in (await bindings.ListAsync(null, null, scene.CancellationToken)).Items)
        {
            if (binding.Metadata!.CreationTimestamp?.Value >= started && binding.Subjects is { Count: > 0 } subjects
                && subjects.All(s => s.Kind == "ServiceAccount" && s.Namespace == scene.Cast.Namespace))
                await bindings.DeleteAsync(null, binding.Metadata.Name!, null, scene.CancellationToken);
        }
    }

    private static async Task<bool> MayAsync(Scene scene, string account, (string Verb, string Group, string Resource) access) =>
        await scene.CreateAsync(new SubjectAccessReview
        {
            Spec = new()
            {
                User = User(scene.Cast, account),
                Groups = ["system:authenticated", "system:serviceaccounts", $"system:serviceaccounts:{scene.Cast.Namespace}"],
                ResourceAttributes =
                    new() { Verb = access.Verb, Group = access.Group, Resource = access.Resource, Namespace = scene.Cast.Namespace },
            },
        }) is { Status.Allowed: true };

    private static string User(Cast cast, string account) => $"system:serviceaccount:{cast.Namespace}:{account}";

    private static string Role(Cast cast) => $"{cast.Namespace}-{Finder}";

    private static async Task<Deployment> AppAsync(Scene scene)
    {
        var dns = await scene.FindAsync<Deployment>("mk-dns", "kube-system")
            ?? throw new CommandException("this mystery needs the add-ons; install them again with `mk up`");
        var server = Workloads.ContainerOf(dns) with { Name = Finder, StartupProbe = null, LivenessProbe = null, Lifecycle = null };
        return Workloads.Web(Finder, 1)
            .WithPod(p => p with { ServiceAccountName = Finder, Containers = [server], Volumes = Workloads.PodOf(dns).Volumes });
    }
}
