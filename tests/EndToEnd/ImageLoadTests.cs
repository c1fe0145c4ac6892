using System.Formats.Tar;
using MiniKube.EndToEnd.Tests.Machine;
using MiniKube.Machinery.Cluster.Images;

namespace MiniKube.EndToEnd.Tests;

[Collection(ClusterCollection.Name)]
public sealed class ImageLoadTests(LocalClusterFixture cluster) : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("mk-load-").FullName;

    private string First => $"{_folder}/first.tar";

    private string Second => $"{_folder}/second.tar";

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public async Task Archives_are_loaded_into_all_nodes_and_their_images_run()
    {
        await PrepareAsync();
        (await cluster.MkAsync($"image load {First} {_folder}/missing.tar")).MustFail().MustSay("missing.tar");
        (await cluster.MkAsync($"image load {First} --nodes node-1,node-9")).MustFail().MustSay("node \"node-9\" not found");
        Assert.DoesNotContain("first:1", (await cluster.MkAsync("ssh node-1 -- ctr -n k8s.io images ls -q")).MustSucceed().Output,
            StringComparison.Ordinal);
        var foreign = $"""sed 's/"architecture":"a...."/"architecture":"s390x"/' {First}""";
        (await cluster.ShellAsync($"{foreign} | {LocalClusterFixture.Root}/mk image load - --nodes node-3"))
            .MustFail().MustSay("first:1 not loaded into node-3: not built for the platform of the nodes");
        (await cluster.ShellAsync($"gzip <{Second} | {LocalClusterFixture.Root}/mk image load - --name own:1"))
            .MustSucceed().MustSay("docker.io/library/own:1 loaded into node-1, node-2, node-3");
        (await cluster.KubectlAsync("run own --image=own:1 --image-pull-policy=Never")).MustSucceed();
        (await cluster.KubectlAsync("wait --for=condition=Ready pod/own --timeout=300s")).MustSucceed();
        (await cluster.KubectlAsync("exec own -- env")).MustSay("VERSION=2");
        (await cluster.KubectlAsync("delete pod own --now")).MustSucceed();
        (await cluster.MkAsync("image ls")).MustSucceed().MustSay("docker.io/library/own:1").MustSay("node-1,node-2,node-3");
        (await cluster.MkAsync("image rm own:1")).MustSucceed().MustSay("own:1 removed from node-1, node-2, node-3");
        (await cluster.MkAsync("image remove own:1")).MustFail().MustSay("image \"own:1\" not found");
    }

    [Fact]
    [Alone]
    public async Task Archives_are_loaded_into_the_nodes_that_respond()
    {
        await PrepareAsync();
        var runtime = LocalClusterFixture.Cluster.Process("containerd-node-2");
        await runtime.StopAsync(default);
        var result = await cluster.MkAsync($"image load {First} {Second}");
        await runtime.StartAsync(default);
        result.MustFail().MustSay("first:1 loaded into node-1, node-3").MustSay("mk-web:2 loaded into node-1, node-3")
            .MustSay("first:1 not loaded into node-2: containerd-node-2 is not running");
        await LocalClusterFixture.UntilHealthyAsync();
        (await cluster.KubectlAsync("wait --for=condition=Ready node/node-2 --timeout=300s")).MustSucceed();
    }

    private async Task PrepareAsync()
    {
        await cluster.EnsureHealthyAsync();
        ImageArchive.Write(First, [new ImageSpec(["first:1"], ["/run"], [new LayerEntry("run", TarEntryType.RegularFile, [1])])]);
        (await cluster.MkAsync($"ssh node-1 -- ctr -n k8s.io images export - docker.io/library/mk-web:2 >{Second}")).MustSucceed();
    }
}
