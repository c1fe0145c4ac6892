using MiniKube.ControlPlane.ApiServer;
using MiniKube.Machinery.Hosting.Options;

namespace MiniKube.ApiServer.Tests.Composition;

public sealed class ApiServerOptionsTests
{
    [Theory]
    [InlineData("--control-plane-endpoint=10.0.0.1:6443", true)]
    [InlineData("--control-plane-endpoint=10.0.0.1", false)]
    [InlineData("--control-plane-endpoint=[fd00::1]:6443", false)]
    [InlineData("--tls-private-key-file=key.pem", false)]
    public void Flags_that_cannot_work_are_refused(string flag, bool isValid) =>
        Assert.Equal(isValid ? null : typeof(FlagException), Record.Exception(Bind(flag).Validate)?.GetType());

    private static ApiServerOptions Bind(params string[] args) => FlagBinder.Bind<ApiServerOptions>("test", args, "MK_TEST").Options!;
}
