using System.Net;
using System.Security.Cryptography;
using System.Text;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Apps;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Hosting.Files;

namespace MiniKube.Cli.Mk.Mysteries.Cases;

/// <summary>The network plugin host-local reserves an address with a file of that name, which holds the ID of the sandbox.</summary>
internal sealed class LeakedAddresses() : Mystery("after-the-storm", Grade.Hard, "Pods are created, but their containers are not")
{
    private const string Reservations = "cni-addresses/podnet";

    public override Story Tell(Cast cast) => new()
    {
        Report = $"""
            We had several power cuts last night. All machines are back and look healthy, but `{cast.App}` in the namespace
            `{cast.Namespace}` does not come up. It has to stay on its machine, where the label printer is.
            """,
        Hints =
        [
            "The pods have a node. What does a kubelet set up before it starts a container? The events tell you.",
            $"Each address in use has a file in `{Folder(cast)}`. Compare them with `mk ssh {cast.Node} -- crictl pods`.",
            "Each file begins with the ID of a sandbox. Delete those whose ID is not in `crictl pods -q`, and keep the others.",
        ],
        Cause = $"""
            The network plugin of {cast.Node} records each pod's address in a file, and removes it when the sandbox is deleted. The power
            cuts ended sandboxes without that step, until the node's whole range was reserved. The scheduler does not count addresses.
            Deleting all files would let the plugin hand out the addresses of running pods a second time.
            Unlike that of Kubernetes, MiniKube's kubelet removes such files after a real boot.
            """,
        Investigation =
        [
            cast.Kubectl("get events --field-selector reason=FailedCreatePodSandBox"), $"ls {Folder(cast)} | wc -l",
            $"mk ssh {cast.Node} -- crictl pods",
        ],
        Repair =
        [
            $"mk ssh {cast.Node} -- "
                + Installation.Quote($"cd {Folder(cast)} && grep -LFf <(crictl pods -q; echo none) [0-9]* | xargs rm"),
        ],
    };

    /// <summary>The reservations that this mystery has made in the folder of a node.</summary>
    public static IEnumerable<string> Leaked(string node) =>
        Files(node).Where(file => RegularFiles.ReadEnd(file) == FakeReservation(Path.GetFileName(file)));

    public override async Task BreakAsync(Scene scene)
    {
        var range = IPNetwork.Parse((await scene.NodeAsync())!.PodCidrs[0]).BaseAddress.ToString();
        var folder = Directory.CreateDirectory(Path.Combine(NodeFolder(scene), Reservations)).FullName;
        scene.Keep("reservations", string.Join('\n', Files(NodeFolder(scene))
            .Select(file => $"{Path.GetFileName(file)} {RegularFiles.ReadEnd(file)?.Split('\r')[0]}")));
        // A node has a /24, whose first address is the gateway.
        foreach (var address in Enumerable.Range(2, 253).Select(n => $"{range[..range.LastIndexOf('.')]}.{n}"))
            Reserve(scene, Path.Combine(folder, address), FakeReservation(address));
        await scene.DeployAsync(App(scene));
        await scene.UntilEventAsync("no IP addresses available");
    }

    public override async Task<string?> CheckAsync(Scene scene) => Reasons.Unless(!Lost(scene).Any(), Reasons.Damaged)
        ?? await scene.CheckAsync(App(scene)) ?? Reasons.Unless(!Leaked(NodeFolder(scene)).Any(), Reasons.Cause);

    public override Task RestoreMachineAsync(Scene scene)
    {
        RestoreAfterPods(scene);
        foreach (var file in Leaked(NodeFolder(scene))) File.Delete(file);
        return Task.CompletedTask;
    }

    /// <summary>If the learner has deleted all files, pods of the mystery may hold, and later release, the addresses of others.</summary>
    public override void RestoreAfterPods(Scene scene)
    {
        foreach (var (file, sandbox) in Lost(scene)) Reserve(scene, file, Reservation(sandbox));
    }

    /// <summary>The reservations of running sandboxes that the learner has deleted.</summary>
    private static IEnumerable<(string File, string Sandbox)> Lost(Scene scene) =>
        from line in scene.Kept("reservations")?.Split('\n') ?? []
        let fields = line.Split(' ')
        where fields is [_, { Length: > 0 }]
            && Directory.Exists(Path.Combine(NodeFolder(scene), "containerd-state/io.containerd.runtime.v2.task/k8s.io", fields[1]))
        let file = Path.Combine(NodeFolder(scene), Reservations, fields[0])
        where RegularFiles.ReadEnd(file) != Reservation(fields[1])
        select (file, fields[1]);

    /// <summary>Moves a complete file into place, so that an interruption leaves none that cannot be recognized.</summary>
    private static void Reserve(Scene scene, string file, string text)
    {
        if (File.Exists(file)) return;
        var temporary = Path.Combine(MysteryState.Folder(scene.Cluster.Paths), "reservation");
        Directory.CreateDirectory(Path.GetDirectoryName(file)!);
        File.WriteAllText(temporary, text);
        File.Move(temporary, file, overwrite: false);
    }

    private static string Reservation(string sandbox) => sandbox + "\r\neth0";

    private static string FakeReservation(string address) =>
        Reservation(Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(address))));

    private static IEnumerable<string> Files(string node) => Path.Combine(node, Reservations) is var folder && Directory.Exists(folder)
        ? Directory.GetFiles(folder).Where(file => IPAddress.TryParse(Path.GetFileName(file), out _))
        : [];

    private static string NodeFolder(Scene scene) => Path.Combine(scene.Cluster.Paths.Root, "nodes", scene.Cast.Node);

    private static string Folder(Cast cast) => cast.PathOf($"nodes/{cast.Node}/{Reservations}");

    private static Deployment App(Scene scene) => Workloads.Web(scene.Cast.App, 3).On(scene.Cast.Node);
}
