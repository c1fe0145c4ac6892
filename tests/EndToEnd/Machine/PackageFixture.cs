using System.Runtime.InteropServices;

namespace MiniKube.EndToEnd.Tests.Machine;

/// <summary>The packages of MiniKube itself for this machine's architecture, built once for the tests that install them. <c>MK_PACKAGES</c>
/// names a folder with packages to test in their place.</summary>
public sealed class PackageFixture : IAsyncLifetime
{
    private static readonly string? Given = Environment.GetEnvironmentVariable("MK_PACKAGES");

    /// <summary>Holds the packages and nothing else.</summary>
    public string Folder { get; } = Given ?? Directory.CreateTempSubdirectory("mk-packages-").FullName;

    public string Deb => Directory.GetFiles(Folder, "*.deb").Single();

    public string Tarball => Directory.GetFiles(Folder, "*.tar.gz").Single();

    /// <summary>Only the native form has one.</summary>
    public string Executable => $"{Folder}/mk-linux-{OwnArchitecture}";

    private static string OwnArchitecture => RuntimeInformation.OSArchitecture == Architecture.Arm64 ? "arm64" : "x64";

    public async ValueTask InitializeAsync()
    {
        if (Given is null) await BuildAsync("tarball deb tool", Folder);
        var files = (await Shell.RunAsync($"dpkg-deb --info {Deb} md5sums")).MustSucceed().Output;
        Assert.True(TestedPrograms.AreNative != files.Contains(".dll\n", StringComparison.Ordinal),
            $"{Deb} is not of the form of {TestedPrograms.Bundle}; set both MK_BUNDLE and MK_PACKAGES");
    }

    /// <summary>Puts MiniKube.Testing into a new folder. Only one test needs it, so it is not built with the others.</summary>
    public static async Task ProvideTestingAsync(string folder)
    {
        Directory.CreateDirectory(folder);
        if (Given is not null && Directory.GetFiles(Given, "MiniKube.Testing.*.nupkg") is [var package])
            File.Copy(package, Path.Combine(folder, Path.GetFileName(package)));
        else
            await BuildAsync("testing", folder);
    }

    public async ValueTask DisposeAsync() => await (Given is not null ? Task.CompletedTask : Shell.RunAsync($"rm -rf {Folder}"));

    private static async Task BuildAsync(string kinds, string folder)
    {
        Assert.False(TestedPrograms.AreNative, $"tests do not build native packages, so MK_PACKAGES must have them: {kinds}");
        (await Shell.RunAsync($"cd {folder}; {LocalClusterFixture.Root}/mk package {kinds} --arch {OwnArchitecture} --quick --output .",
            timeout: Shell.BuildTimeout)).MustSucceed();
    }
}

[CollectionDefinition(Name)]
public sealed class WithPackages : ICollectionFixture<PackageFixture>
{
    public const string Name = "packages";
}
