using static MiniKube.Kubelet.Tests.Samples;

namespace MiniKube.Kubelet.Tests.Volumes;

/// <summary>The folders of volumes and sub-paths, with the values of Kubernetes 1.36.</summary>
public sealed class ProjectedFolderTests
{
    [Theory]
    [InlineData(true, false, "777")]
    [InlineData(false, false, "1777")]
    [InlineData(true, true, "2777")]
    [InlineData(false, true, "3777")]
    public async Task The_folder_has_the_mode_of_an_emptyDir(bool isConfigMap, bool hasGroup, string mode)
    {
        await using var world = new WorkerWorld { Secret = new Secret() };
        var services = world.Services();
        using var own = Inode.At(services.Paths.Root);
        var volume = isConfigMap
            ? new Volume { Name = "v", ConfigMap = new() { Name = "cfg" } }
            : new Volume { Name = "v", Secret = new() { SecretName = "s" } };
        var pod = Pod().Mounting(volume).With(s => s with { SecurityContext = new() { FsGroup = hasGroup ? own.Group : null } });

        var volumes = await services.Volumes.SetUpAsync(pod, services.Node.Facts(pod, []), default);

        Assert.Equal(mode, Convert.ToString((int)File.GetUnixFileMode(volumes.ByName["v"].HostPath), 8));
    }

    [Fact]
    public void All_missing_and_empty_variables_of_a_subPath_are_named()
    {
        var mount = new VolumeMount { SubPathExpr = "$(NONE)/$(EMPTY)/$(ABSENT)" };

        var problem = Assert.Throws<ContainerConfigException>(
            () => VariableExpansion.SubPath(mount, new Dictionary<string, string> { ["EMPTY"] = "" }));

        Assert.Equal("missing value for ABSENT, EMPTY, NONE", problem.Message);
    }
}
