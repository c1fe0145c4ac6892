using System.Text.Json.Nodes;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Protections;

namespace MiniKube.Cluster.Tests;

public sealed class OciMountsTests : IDisposable
{
    private readonly string _image = Directory.CreateTempSubdirectory("mk-image").FullName;

    public OciMountsTests()
    {
        string[] links = ["var/run=/run", "up=../../..", "devices=dev", "loop=loop", "v/link=/other", "dev/shm=/other"];
        foreach (var link in links.Select(l => l.Split('=')))
        {
            var path = Path.Combine(_image, link[0]);
            Directory.CreateDirectory(Path.GetDirectoryName(path)!);
            File.CreateSymbolicLink(path, link[1]);
        }
    }

    public void Dispose() => Directory.Delete(_image, recursive: true);

    [Theory]
    [InlineData("/proc /dev /dev/pts /devel /dev/shm/ /v/link /dev/../x", "/proc /devel /v/link /dev/../x /dev /dev/pts /dev/shm")]
    [InlineData("/dev /x/../dev/. /dev/dri/card0 /x", "/x /dev /dev /dev/dri/card0")]
    public void Dev_is_mounted_after_all_volumes_that_could_lead_there(string before, string after) =>
        Assert.Equal(Config(after), SafeMounts.MountDevLast(Config(before)));

    [Fact]
    public void A_mount_in_a_volume_in_dev_is_refused() =>
        Assert.Throws<ClusterException>(() => SafeMounts.MountDevLast(Config("/dev /dev/shm /dev//shm/link")));

    [Fact]
    public void The_links_of_the_image_are_resolved() => Assert.Equal(
        Config("/run/secrets /x /dev/shm /dev/termination-log /other /system"),
        SafeMounts.Resolve(Config("/var/run/secrets /up/x/ /dev/shm /devices/termination-log /v/link /system"), _image));

    [Theory]
    [InlineData("/")]
    [InlineData("/up")]
    [InlineData("/devices")]
    [InlineData("/devices/pts")]
    [InlineData("/up/proc/sys")]
    [InlineData("/sys")]
    [InlineData("/loop")]
    [InlineData("/v /v/x")]
    [InlineData("/v /v/link")]
    [InlineData("/v /v/../x")]
    [InlineData("/run /var/run/secrets")]
    public void A_volume_where_the_pod_could_mislead_runc_is_refused(string destinations) =>
        Assert.Throws<ClusterException>(() => SafeMounts.Resolve(Config(destinations), _image));

    [Fact]
    public void A_container_that_can_mount_on_the_node_is_not_restricted()
    {
        var config = JsonNode.Parse(Config("/dev /v /v/x"))!;
        config["process"] = JsonNode.Parse("""{"capabilities":{"bounding":["CAP_SYS_ADMIN"]}}""");
        Assert.Equal(config.ToJsonString(), SafeMounts.Resolve(config.ToJsonString(), _image));

        config["linux"] = JsonNode.Parse("""{"uidMappings":[]}""");
        Assert.Throws<ClusterException>(() => SafeMounts.Resolve(config.ToJsonString(), _image));
    }

    [Theory]
    [InlineData("/run/secrets /var/run")]
    [InlineData("/run /var/run")]
    public void With_runsc_a_volume_cannot_cover_an_earlier_one(string destinations) =>
        Assert.Throws<ClusterException>(() => SafeMounts.Resolve(Config(destinations), _image, isRunsc: true));

    /// <param name="expected">Null if it is refused.</param>
    [Theory]
    [InlineData("/", "/")]
    [InlineData("/var/run/app", "/run/app")]
    [InlineData("/dev/shm", "/other")]
    [InlineData("/other/x", null)]
    [InlineData("/dev/shm/x", null)]
    public void With_runsc_the_working_directory_cannot_be_inside_a_volume(string folder, string? expected)
    {
        var config = JsonNode.Parse(Config("/other"))!;
        config["process"] = JsonNode.Parse($$$"""{"cwd":"{{{folder}}}","capabilities":{"bounding":["CAP_SYS_ADMIN"]}}""");
        string? Resolve() => (string?)JsonNode.Parse(SafeMounts.Resolve(config.ToJsonString(), _image, isRunsc: true))!["process"]!["cwd"];

        if (expected is null) Assert.Throws<ClusterException>(Resolve);
        else Assert.Equal(expected, Resolve());
    }

    private static string Config(string destinations) => new JsonObject
    {
        ["mounts"] = new JsonArray([.. destinations.Split(' ').Select(d => new JsonObject { ["destination"] = d, ["type"] = "bind" })]),
    }.ToJsonString();
}
