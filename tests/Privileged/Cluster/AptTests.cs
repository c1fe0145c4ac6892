using MiniKube.Machinery.Cluster.Packages;
using MiniKube.Machinery.Cluster.Processes;

namespace MiniKube.Cluster.Tests;

/// <summary>The real apt and dpkg, with a database and a repository of their own. The package <c>app</c> depends on <c>lib</c>. They have
/// no files, and each of their scripts writes a file named after itself.</summary>
public sealed class AptTests : IDisposable
{
    private const string Setup = """
        mkdir -p bin etc/apt/apt.conf.d var/lib/apt/lists/partial var/cache/apt/archives/partial var/log/apt var/lib/dpkg/updates
        touch var/lib/dpkg/status
        ln -s /bin/true bin/sync
        echo "deb [trusted=yes] file:$PWD ./" >etc/apt/sources.list
        echo "Dir \"$PWD\"; Dpkg::Use-Pty false; APT::Sandbox::User root;" >apt.conf
        printf 'log /dev/null\nforce-unsafe-io\n' >.dpkg.cfg
        for name in app lib; do
          install -dm 755 $name/DEBIAN
          printf 'Package: %s\nVersion: 1\nArchitecture: all\nMaintainer: test\nDescription: test\n' $name >$name/DEBIAN/control
          [ $name = lib ] || echo 'Depends: lib' >>$name/DEBIAN/control
          for script in preinst postinst; do
            printf '#!/bin/sh\ncd; ! rm kill-%s || kill -KILL 0; echo done >%s\n' $name.$script $name.$script >$name/DEBIAN/$script
            echo "echo offline \$SYSTEMD_OFFLINE >$name.services" >>$name/DEBIAN/$script
            chmod 755 $name/DEBIAN/$script
          done
          dpkg-deb -Znone --build $name
          cat $name/DEBIAN/control >>Packages
          printf 'Filename: ./%s\nSize: %s\nSHA256: %.64s\n\n' $name.deb $(stat -c %s $name.deb) "$(sha256sum $name.deb)" >>Packages
        done
        apt-get update -qq
        """;

    private readonly string _folder = Directory.CreateTempSubdirectory("mk-apt-").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Theory]
    [InlineData("app.preinst", "app")]
    [InlineData("lib.postinst", "")]
    [InlineData("app.postinst", "")]
    public async Task An_installation_that_was_killed_is_finished(string moment, string stillMissing)
    {
        await File.WriteAllTextAsync($"{_folder}/install", Apt.ReadScript());
        await RunAsync($"{Setup}\ntouch kill-{moment}; ! setsid --wait sh install $PWD/record app");
        Assert.True(File.Exists($"{_folder}/record"));
        File.Delete($"{_folder}/lib.postinst");

        await RunAsync($"sh install $PWD/record {stillMissing}");

        Assert.Equal("ii ii done\ndone\n", await RunAsync("dpkg-query -Wf '${db:Status-Abbrev}'; cat app.postinst lib.postinst"));
        Assert.False(File.Exists($"{_folder}/record"));
    }

    /// <summary>As on Ubuntu, which has no package of kubectl.</summary>
    [Fact]
    public async Task The_runner_of_the_tests_starts_no_service_and_does_without_packages_that_the_distribution_lacks()
    {
        var output = await InstallForTestsAsync("$PWD/app.postinst app", "/usr/lib/cni/kubectl kubernetes-client");

        Assert.Equal("── installing app\nexit 0\n", output);
        Assert.Equal("offline 1\n", await RunAsync("cat app.services"));
    }

    [Fact]
    public async Task The_runner_of_the_tests_names_a_program_that_it_cannot_install() => Assert.Equal("""
        ── installing app
        error: these tests need programs that are missing: lost
        On Debian, install them with: sudo apt-get install unknown
        exit 1

        """, await InstallForTestsAsync("$PWD/app.postinst app", "$PWD/lost unknown"));

    /// <summary>Runs <c>tests/Runner/install</c> with a table of its own. Files below /usr/lib are not looked up on the PATH, so the
    /// machine's kubectl is not found.</summary>
    private Task<string> InstallForTestsAsync(params string[] rows) => RunAsync($"""
        ({Setup}
        ) >/dev/null
        (cd {AppContext.BaseDirectory}../../../..; cp --parents tests/Runner/install src/Machinery/Cluster/Packages/*.sh {_folder})
        printf '%s tests Integration\n' "{string.Join("\" \"", rows)}" >src/Machinery/Cluster/Packages/packages.txt
        echo 'touch $1/kubectl' | install -D /dev/stdin tests/EndToEnd/Stock/kubectl
        unshare --mount sh -c 'for folder in /var/lib/apt /usr/lib/cni; do mount -t tmpfs none $folder || exit; done
          tests/Runner/install /usr/lib/cni Integration; echo exit $?'
        """);

    private async Task<string> RunAsync(string script) => (await Tool.RunAsync("sh", ["-ec", "cd\n" + script], environment:
    [
        ("HOME", _folder), ("APT_CONFIG", $"{_folder}/apt.conf"), ("DPKG_ADMINDIR", $"{_folder}/var/lib/dpkg"),
        ("PATH", $"{_folder}/bin:/usr/sbin:/usr/bin"),
    ])).Require();
}
