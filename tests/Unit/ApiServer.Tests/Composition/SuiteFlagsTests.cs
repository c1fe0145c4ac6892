using Microsoft.Extensions.DependencyInjection;
using MiniKube.ControlPlane.ApiServer.Admission;
using MiniKube.ControlPlane.ApiServer.Composition;
using MiniKube.ControlPlane.ApiServer.Resources;
using MiniKube.Machinery.Hosting.Options;
using MiniKube.Machinery.Hosting.Tls;

namespace MiniKube.ApiServer.Tests.Composition;

/// <summary>The flags that the test suites of operators pass.</summary>
public sealed class SuiteFlagsTests : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("mk-test-");

    public void Dispose() => _folder.Delete(recursive: true);

    [Theory]
    [InlineData("--feature-gates=WatchList=true,kube:NodeSwap=true, HPAScaleToZero=false,AllAlpha=false")]
    [InlineData("--feature-gates=MaxUnavailableStatefulSet=true,MemoryQoS=true,APIServerIdentity=false")]
    [InlineData("--feature-gates=MaxUnavailableStatefulSet=false,VolumeLimitScaling=true")]
    [InlineData("--feature-gates=WatchList=false,WatchList=true")]
    [InlineData("--runtime-config=api/all=true,api/alpha=false,api/legacy=true,resource.k8s.io/v1,resource.k8s.io/v1beta1=false")]
    [InlineData("--emulated-version=1.36")]
    [InlineData("--profiling=false")]
    [InlineData("--feature-gates=ComponentFlagz=false,NodeSwap=true")]
    public void The_state_that_the_server_has_is_accepted(string flag) => Assert.Null(Record.Exception(Bind(flag).Validate));

    [Theory]
    [InlineData("--feature-gates=Nope=true", "unrecognized feature gate: Nope")]
    [InlineData("--feature-gates=UserNamespacesSupport=false", "UserNamespacesSupport to false, feature is locked to true")]
    [InlineData("--feature-gates=GenericWorkload=true,WatchList=false", "GenericWorkload to true, .*; .* WatchList to false")]
    [InlineData("--feature-gates=AllBeta=true", "AllBeta to true")]
    [InlineData("--feature-gates=WatchList", "missing bool value for WatchList")]
    [InlineData("--feature-gates=WatchList=yes", "invalid value of WatchList=yes")]
    [InlineData("--feature-gates=wardle:A=true", "component not registered: wardle")]
    [InlineData("--runtime-config=resource.k8s.io/v1beta1=true", "cannot enable resource.k8s.io/v1beta1,")]
    [InlineData("--runtime-config=apps/v1/widgets", "cannot enable apps/v1/widgets,")]
    [InlineData("--runtime-config=api/beta=true", "cannot enable api/beta,")]
    [InlineData("--runtime-config=api/all=false", "invalid runtime-config with only api/all=false")]
    [InlineData("--runtime-config=example.com/v1=false", "unknown api groups example.com/v1")]
    [InlineData("--runtime-config=apps/v9=false", "group version apps/v9 that has not been registered")]
    [InlineData("--runtime-config=apps/v1/Deployment=false", "always lowercase plural")]
    [InlineData("--runtime-config=apps=false", "runtime-config invalid key apps")]
    [InlineData("--runtime-config=apps/v1=no", "invalid value apps/v1=no")]
    [InlineData("--watch-cache=false", "only --watch-cache=true is supported")]
    [InlineData("--request-timeout=0", "--request-timeout must be greater than 0")]
    [InlineData("--tls-min-version=1.3", "unknown tls version \"1.3\"")]
    [InlineData("--tls-cipher-suites=AES", "Cipher suite AES not supported")]
    public void Any_other_state_is_refused_by_name(string flag, string pattern) =>
        Assert.Matches(pattern, Assert.Throws<FlagException>(Bind(flag).Validate).Message);

    [Theory]
    [InlineData("api/all=false,batch/v1=true", "cronjobs jobs")]
    [InlineData("batch/v1/cronjobs=false,batch/v1,api/ga=false,api/all=true", "jobs")]
    [InlineData("api/all=false,v1=true,api/v1=false,/v1/pods=true", "pods")]
    public void The_most_specific_key_decides_what_is_served(string config, string served) => Assert.Equal(served,
        string.Join(' ', ResourceTable.All.Where(ApiEnablement.Parse(config.Split(',')).IsEnabled).Select(r => r.Resource)));

    [Theory]
    [InlineData("ComponentFlagz=true", true)]
    [InlineData("SELinuxChangePolicy=true", true)]
    [InlineData("ComponentFlagz=false", false)]
    [InlineData("WatchList=true", false)]
    public void Enabling_a_feature_that_is_lacking_gets_a_warning(string gate, bool warns) => Assert.Equal(
        warns ? $"--feature-gates: {gate} has no effect, because MiniKube lacks this feature or a part of it" : null,
        Bind($"--feature-gates={gate}").Warnings().SingleOrDefault());

    [Fact]
    public void A_plugin_that_the_server_lacks_can_only_be_disabled()
    {
        new ServiceCollection().AddAdmission(new AdmissionOptions { Disabled = ["AlwaysPullImages"] });

        Assert.Equal("enable-admission-plugins plugin \"AlwaysPullImages\" is not supported", Assert.Throws<ConfigurationException>(
            () => new ServiceCollection().AddAdmission(new AdmissionOptions { Enabled = ["AlwaysPullImages"] })).Message);
    }

    [Fact]
    public void The_certificate_of_a_folder_is_generated_once_and_never_replaced()
    {
        var options = Bind($"--cert-dir={_folder.FullName}/certs", "--bind-address=127.0.0.9");
        var files = CertificateFolder.Apply(options);
        using var generated = PemFiles.LoadCertificate(files.TlsCertFile, files.TlsPrivateKeyFile);
        Assert.All(["127.0.0.9", "localhost", "10.96.0.1", "kubernetes.default.svc"], name => Assert.True(generated.MatchesHostname(name)));
        Assert.Equal(generated.Issuer, PemFiles.LoadBundle(files.TlsCertFile)[1].Subject);

        Assert.Equal(files, CertificateFolder.Apply(options));
        File.Delete(files.TlsPrivateKeyFile);
        Assert.Throws<ConfigurationException>(() => CertificateFolder.Apply(options));
        Assert.Equal(generated.Thumbprint, PemFiles.LoadBundle(files.TlsCertFile)[0].Thumbprint);
        Assert.Equal("own.crt", CertificateFolder.Apply(options with { TlsCertFile = "own.crt" }).TlsCertFile);
    }

    private static ApiServerOptions Bind(params string[] args) => FlagBinder.Bind<ApiServerOptions>("test", args, "MK_TEST").Options!;
}
