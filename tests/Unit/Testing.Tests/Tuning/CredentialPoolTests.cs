using MiniKube.Machinery.Cluster;
using MiniKube.Testing.Host.Tuning;

namespace MiniKube.Testing.Tests.Tuning;

public sealed class CredentialPoolTests
{
    [Fact]
    public void Credentials_are_passed_on_unchanged_and_only_when_their_cluster_has_stopped()
    {
        var (pool, folder) = (new CredentialPool(), Directory.CreateTempSubdirectory("credentials-"));
        try
        {
            var (first, second) = (Provide("1001"), Provide("1002"));
            var kubeconfig = File.ReadAllText(first.AdminKubeconfig);
            File.WriteAllText(first.AdminKubeconfig, "changed by a test");
            pool.Release(first);
            var third = Provide("1003");

            Assert.NotEqual(File.ReadAllText(first.PkiFile("ca.key")), File.ReadAllText(second.PkiFile("ca.key")));
            Assert.Equal(kubeconfig.Replace(":1001", ":1003", StringComparison.Ordinal), File.ReadAllText(third.AdminKubeconfig));
        }
        finally
        {
            folder.Delete(recursive: true);
        }

        ClusterPaths Provide(string port)
        {
            var paths = new ClusterPaths(Path.Combine(folder.FullName, port));
            pool.Provide(paths, $"https://127.0.0.1:{port}");
            return paths;
        }
    }
}
