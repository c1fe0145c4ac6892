using MiniKube.ApiServer.Tests.Fakes;
using MiniKube.ControlPlane.ApiServer.Admission;

namespace MiniKube.ApiServer.Tests.Admission;

public class DefaultIngressClassTests
{
    private const string Group = "networking.k8s.io";

    [Theory]
    [InlineData("""{"spec":{}}""", "new")]
    [InlineData("""{"spec":{"ingressClassName":"mine"}}""", "mine")]
    [InlineData("""{"metadata":{"annotations":{"kubernetes.io/ingress.class":"mine"}},"spec":{}}""", null)]
    public async Task An_ingress_without_a_class_gets_the_newest_default_class(string ingress, string? expected)
    {
        var objects = new InMemoryObjects()
            .With(Group, "ingressclasses", Class("old", 2024, "true"))
            .With(Group, "ingressclasses", Class("new", 2025, "true"))
            .With(Group, "ingressclasses", Class("other", 2026, "false"));
        var write = Requests.Write(objects, "ingresses", ingress, Group);

        await new DefaultIngressClass().AdmitAsync(write, default);

        Assert.Equal(expected, (string?)write.Object!.Document["spec"]!["ingressClassName"]);
    }

    private static string Class(string name, int year, string isDefault) => $$"""
        {"metadata":{"name":"{{name}}","creationTimestamp":"{{year}}-01-01T00:00:00Z",
          "annotations":{"ingressclass.kubernetes.io/is-default-class":"{{isDefault}}"} } }
        """;
}
