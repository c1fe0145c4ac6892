using System.Net;
using System.Net.Sockets;
using MiniKube.Benchmarks.Scale.Processes;
using MiniKube.Machinery.Cluster;

namespace MiniKube.Benchmarks.Tests.Scale;

public sealed class SavedClusterTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory().FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public void A_run_gets_a_copy_of_a_saved_cluster_and_no_run_replaces_it()
    {
        var (filled, copy) = (new ClusterPaths(Path.Combine(_folder, "filled")), new ClusterPaths(Path.Combine(_folder, "copy")));
        filled.CreateFolders();
        for (var n = 1; n <= ScaleLayout.Stores; n++) Directory.CreateDirectory(Path.Combine(filled.Store(n), "log"));
        File.WriteAllText(Path.Combine(filled.Store(3), "log", "1"), "saved");
        new SavedCluster(10, 300, [.. Enumerable.Range(1, ScaleLayout.PortCount)]).Write(filled, _folder, "ours");

        SavedCluster.CopyTo(copy, _folder, "ours");
        File.AppendAllText(Path.Combine(copy.Store(3), "log", "1"), " and changed");

        Assert.Equal("saved and changed", File.ReadAllText(Path.Combine(copy.Store(3), "log", "1")));
        Assert.Equal("saved", File.ReadAllText(Path.Combine(_folder, "ours", "store-3", "log", "1")));
        Assert.Equal(300, SavedCluster.Read(_folder, "ours").Pods);
        Assert.StartsWith("--save: ", Assert.Throws<OptionException>(() => SavedCluster.RequireRoom(_folder, "ours")).Message);
    }

    [Theory]
    [InlineData(null)]
    [InlineData("{")]
    [InlineData("""{"nodes":1,"pods":30,"ports":[1]}""")]
    [InlineData("""{"nodes":-5,"pods":30,"ports":[1,2,3,4,5,6,7,8,9,10,11,12]}""")]
    [InlineData("""{"nodes":5,"pods":30,"ports":[1,2,3,4,5,6,7,8,9,10,11,70000]}""")]
    public void A_folder_without_a_saved_cluster_is_refused_by_name(string? text)
    {
        var folder = Directory.CreateDirectory(Path.Combine(_folder, "ours")).FullName;
        if (text is not null) File.WriteAllText(Path.Combine(folder, "saved.json"), text);

        Assert.StartsWith("--load: ", Assert.Throws<OptionException>(() => SavedCluster.Read(_folder, "ours")).Message);
    }

    [Theory]
    [InlineData("pki/ca.key", "pki/ca.key\" is missing")]
    [InlineData("store-2/member", "store-2/member\" is missing")]
    [InlineData(null, "which another program uses")]
    public void A_saved_cluster_that_cannot_start_is_refused_before_the_run(string? lost, string expected)
    {
        using var other = new TcpListener(IPAddress.Loopback, 0);
        other.Start();
        var filled = new ClusterPaths(Path.Combine(_folder, "filled"));
        string[] parts = ["pki/ca.crt", "pki/ca.key", "store-1/member", "store-2/member", "store-3/member"];
        foreach (var part in parts.Where(part => part != lost)) Directory.CreateDirectory(Path.Combine(filled.Root, part));
        new SavedCluster(10, 300, [.. Enumerable.Repeat(((IPEndPoint)other.LocalEndpoint).Port, ScaleLayout.PortCount)])
            .Write(filled, _folder, "ours");

        Assert.Contains(expected, Assert.Throws<OptionException>(() => SavedCluster.ReadUsable(_folder, "ours")).Message);
    }
}
