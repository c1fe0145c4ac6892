using MiniKube.Cli.Mk.Commands.Verbs.Changing;
using MiniKube.Machinery.Api.KubeConfigs;

namespace MiniKube.Mk.Tests;

/// <summary>Errors for which .NET's own wording would mislead.</summary>
public sealed class InputErrorTests
{
    [Fact]
    public void A_malformed_patch_is_reported_with_the_position() => Assert.Equal(
        "unable to parse \"{bad\": invalid JSON at line 1, column 2",
        Assert.ThrowsAny<Exception>(() => PatchText.Parse("merge", "{bad")).Message);

    [Fact]
    public void A_folder_is_not_a_kubeconfig() => Assert.Equal(
        "error loading config file \".\": is a directory", Assert.ThrowsAny<Exception>(() => KubeConfigDocument.Load(".")).Message);
}
