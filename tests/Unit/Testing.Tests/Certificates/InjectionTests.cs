using System.Text;
using MiniKube.Testing.Host.Certificates;

namespace MiniKube.Testing.Tests.Certificates;

public sealed class InjectionTests
{
    [Theory]
    [InlineData("shop-system/serving.cert", true)]
    [InlineData("$(CERTIFICATE_NAMESPACE)/$(CERTIFICATE_NAME)", false)]
    [InlineData("CERTIFICATE_NAMESPACE/CERTIFICATE_NAME", false)]
    [InlineData("a/b/c", false)]
    [InlineData("", false)]
    public void Only_a_namespace_and_a_name_refer_to_a_certificate(string value, bool refers) =>
        Assert.Equal(refers, Injection.NamesCertificateIn(Encoding.UTF8.GetBytes($$"""{"cert-manager.io/inject-ca-from": "{{value}}"}""")));
}
