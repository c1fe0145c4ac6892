using System.Text.Json.Nodes;
using MiniKube.Cli.Mk;
using MiniKube.Cli.Mk.Describing;
using MiniKube.Cli.Mk.Printing;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.Mk.Tests;

public sealed class DescribingTests
{
    [Fact]
    public void Cells_line_up_with_those_of_neighbouring_lines_only()
    {
        var text = new TabbedText().Add(0, "Name:\tweb")
            .Add(0, "Namespace:\tdefault")
            .Add(0, "Containers:")
            .Add(1, "web:")
            .Add(2, "Image:\tx")
            .Add(2, "Port:\t80/TCP");
        Assert.Equal("Name:       web\nNamespace:  default\nContainers:\n  web:\n    Image:  x\n    Port:   80/TCP\n", text.ToString());
    }

    [Fact]
    public void Inner_columns_line_up_within_the_outer_ones()
    {
        var text = new TabbedText().Add(0, "Port:\thttp\t80/TCP").Add(0, "TargetPort:\thttp/TCP").Add(0, "NodePort:\tlonger\t30080/TCP");
        Assert.Equal("Port:        http  80/TCP\nTargetPort:  http/TCP\nNodePort:    longer  30080/TCP\n", text.ToString());
    }

    [Fact]
    public void Order_knows_quantities_and_puts_absent_values_first()
    {
        JsonNode[] items = [.. new[]
        {
            "b1", "a2", "a10", "9", "10", "1k", "100m",
        }.Select(n => JsonNode.Parse($"{{\"metadata\":{{\"name\":\"{n}\"}}}}")!), JsonNode.Parse("{}")!];
        var sorted = ObjectOrder.By("{.metadata.name}").Sort(items, i => i).Select(i => (string?)i["metadata"]?["name"] ?? "-");
        Assert.Equal(["-", "100m", "9", "10", "1k", "a10", "a2", "b1"], sorted);
        Assert.Equal("couldn't find any field with path \"{.nope}\" in the list of objects",
            Assert.Throws<CommandException>(() => ObjectOrder.By(".nope").Sort(items, i => i).ToList()).Message);
    }

    [Fact]
    public void A_pod_template_is_described_as_kubectl_describes_it()
    {
        var container = new Container
        {
            Name = "web",
            Image = "mk-web:1",
            Ports = [new() { ContainerPortValue = 80 }],
            Env = [new() { Name = "KEY", ValueFrom = new() { SecretKeyRef = new() { Name = "s", Key = "k" } } }],
            LivenessProbe = new() { HttpGet = new() { Path = "/", Port = new IntOrString("http") }, PeriodSeconds = 3 },
        };
        var template =
            new PodTemplateSpec { Spec = new() { Containers = [container], Volumes = [new() { Name = "v", EmptyDir = new() }] } };
        Assert.Equal(
            """
              Labels:  <none>
              Containers:
               web:
                Image:      mk-web:1
                Port:       80/TCP
                Host Port:  0/TCP
                Liveness:   http-get http://:http/ delay=0s timeout=1s period=3s successThreshold=1 failureThreshold=3
                Environment:
                  KEY:   <set to the key 'k' in secret 's'>  Optional: false
                Mounts:  <none>
              Volumes:
               v:
                Type:          EmptyDir (a temporary directory that shares a pod's lifetime)
                Medium:        
                SizeLimit:     <unset>
              Node-Selectors:  <none>
              Tolerations:     <none>

            """,
            Described(template));
    }

    [Fact]
    public void A_pod_template_has_its_priority_class_and_the_optional_sources_of_projected_volumes()
    {
        var volume = new Volume
        {
            Name = "v",
            Projected = new()
            {
                Sources = [new() { ConfigMap = new() { Name = "c" } }, new() { Secret = new() { Name = "s", Optional = true } }],
            },
        };
        var text = Described(new PodTemplateSpec { Spec = new() { PriorityClassName = "high", Volumes = [volume] } });
        Assert.Matches("ConfigMapName: +c\n +Optional: +false\n +SecretName: +s\n +Optional: +true\n  Priority Class Name: +high\n", text);
    }

    [Fact]
    public void A_pod_template_has_its_topology_spread_constraints()
    {
        var web = new LabelSelector { MatchLabels = new Dictionary<string, string> { ["app"] = "web" } };
        TopologySpreadConstraint[] constraints =
        [
            new() { TopologyKey = "zone", MaxSkew = 1, WhenUnsatisfiable = "DoNotSchedule", LabelSelector = web },
            new() { TopologyKey = "host", MaxSkew = 2, WhenUnsatisfiable = "ScheduleAnyway" },
        ];
        Assert.Contains(
            """
              Volumes:                      <none>
              Topology Spread Constraints:  host:ScheduleAnyway when max skew 2 is exceeded
                                            zone:DoNotSchedule when max skew 1 is exceeded for selector app=web
              Node-Selectors:               <none>
            """,
            Described(new PodTemplateSpec { Spec = new() { TopologySpreadConstraints = constraints } }), StringComparison.Ordinal);
    }

    private static string Described(PodTemplateSpec template)
    {
        var text = new TabbedText();
        text.Template(template);
        return text.ToString();
    }
}
