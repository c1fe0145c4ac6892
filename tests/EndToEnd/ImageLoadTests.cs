using System.Formats.Tar;
using MiniKube.EndToEnd.Tests.Machine;
using MiniKube.Machinery.Cluster.Images;

namespace MiniKube.EndToEnd.Tests;

[Collection(ClusterCollection.Name)]
public sealed class ImageLoadTests(LocalClusterFixture cluster) : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("mk-load-").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public async Task Archives_are_loaded_into_all_nodes_that_respond_and_their_images_run()
    {
        await cluster.EnsureHealthyAsync();
        var (first, second) = ($"{_folder}/first.tar", $"{_folder}/second.tar");
        ImageArchive.Write(first, [new ImageSpec(["first:1"], ["/run"], [new LayerEntry("run", TarEntryType.RegularFile, [1])])]);
        (await cluster.MkAsync($"ssh node-1 -- ctr -n k8s.io images export - docker.io/library/mk-web:2 >{second}")).MustSucceed();

        (await cluster.MkAsync($"image load {first} {_folder}/missing.tar")).MustFail().MustSay("missing.tar");
        (await cluster.MkAsync($"image load {first} --nodes node-1,node-9")).MustFail().MustSay("node \"node-9\" not found");
        Assert.DoesNotContain("first:1", (await cluster.MkAsync("ssh node-1 -- ctr -n k8s.io images ls -q")).MustSucceed().Output,
            StringComparison.Ordinal);
        var foreign = $"""sed 's/"architecture":"a...."/"architecture":"s390x"/' {first}""";
        (await cluster.ShellAsync($"{foreign} | {LocalClusterFixture.Root}/mk image load - --nodes node-3"))
            .MustFail().MustSay("first:1 not loaded into node-3: not built for the platform of the nodes");
        (await cluster.ShellAsync($"gzip <{second} | {LocalClusterFixture.Root}/mk image load - --name own:1"))
            .MustSucceed().MustSay("docker.io/library/own:1 loaded into node-1, node-2, node-3");
        (await cluster.KubectlAsync("run own --image=own:1 --image-pull-policy=Never")).MustSucceed();
        (await cluster.KubectlAsync("wait --for=condition=Ready pod/own --timeout=300s")).MustSucceed();
        (await cluster.KubectlAsync("exec own -- env")).MustSay("VERSION=2");
        (await cluster.KubectlAsync("delete pod own --now")).MustSucceed();
        (await cluster.MkAsync("image ls")).MustSucceed().MustSay("docker.io/library/own:1").MustSay("node-1,node-2,node-3");
        (await cluster.MkAsync("image rm own:1")).MustSucceed().MustSay("own:1 removed from node-1, node-2, node-3");
        (await cluster.MkAsync("image remove own:1")).MustFail().MustSay("image \"own:1\" not found");

        var runtime = LocalClusterFixture.Cluster.Process("containerd-node-2");
        await runtime.StopAsync(default);
        var result = await cluster.MkAsync($"image load {first} {second}");
        await runtime.StartAsync(default);
        result.MustFail().MustSay("first:1 loaded into node-1, node-3").MustSay("mk-web:2 loaded into node-1, node-3")
            .MustSay("first:1 not loaded into node-2: containerd-node-2 is not running");
        await cluster.HealAsync();
    }
}
