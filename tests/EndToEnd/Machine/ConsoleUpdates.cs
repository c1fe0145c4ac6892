using System.Text.Json;
using Microsoft.Playwright;

namespace MiniKube.EndToEnd.Tests.Machine;

/// <summary>Gives the console's page the updates that a test has written, in place of those of its cluster.</summary>
internal static class ConsoleUpdates
{
    public const string Time = "2026-01-01T12:00:00Z";

    private const string FakeSource = """
        window.EventSource = class extends EventTarget {
          constructor() {
            super();
            window.send = (name, data) => this.dispatchEvent(new MessageEvent(name, { data }));
          }
        };
        """;

    /// <summary>Repeats a view as the console does, because the page reports a console that is silent.</summary>
    private const string Send = """
        ([name, data]) => {
          send(name, data);
          if (name !== 'view') return;
          clearInterval(window.repeating);
          window.repeating = setInterval(() => send(name, data), 1000);
        }
        """;

    public static async Task<ConsolePage> OpenAsync(string address)
    {
        var console = await ConsolePage.OpenAsync("about:blank");
        await console.Page.AddInitScriptAsync(FakeSource);
        await console.Page.GotoAsync(address);
        await console.Page.WaitForSelectorAsync("body[data-cover=none]");
        return console;
    }

    public static Task SendAsync(this IPage page, string name, object update) =>
        page.EvaluateAsync(Send, new[] { name, JsonSerializer.Serialize(update) });

    /// <summary>The view of <c>mk up</c>.</summary>
    public static object OneMachine(params object[] problems)
    {
        int[] three = [1, 2, 3];
        object[] processes =
        [
            .. three.Select(n => Process($"store-{n}", "store", "")),
            .. three.Take(2).Select(n => Process($"apiserver-{n}", "apiServer", "")),
            Process("load-balancer", "loadBalancer", ""),
            Process("scheduler-1", "scheduler", ""),
            .. three.Select(n => Process($"kubelet-node-{n}", "kubelet", $"node-{n}")),
        ];
        return View([], processes, problems);
    }

    /// <summary>The view of m1, m2 and m3, which are all of the control plane.</summary>
    public static object ThreeMachines(params object[] problems)
    {
        string[] names = ["m1", "m2", "m3"];
        (string Prefix, string Kind)[] parts =
            [("store", "store"), ("apiserver", "apiServer"), ("haproxy", "loadBalancer"), ("kubelet", "kubelet"), ("proxy", "proxy")];
        var machines = names.Select(name => new { name, controlPlane = true, local = name == "m1", down = false, failure = "" });
        var processes = names.SelectMany(name => parts.Select(part => Process($"{part.Prefix}-{name}", part.Kind, name)));
        return View([.. machines], [.. processes], problems);
    }

    /// <summary>A harm of the doctor.</summary>
    public static object Harm(string title, string remedy, params (string From, string To)[] paths) => new
    {
        id = title,
        title,
        fails = "Requests that take this path.",
        works = "",
        repair = "",
        repairElsewhere = remedy,
        outage = true,
        since = Time,
        paths = paths.Select(path => new { from = path.From, to = path.To }),
    };

    private static object View(object[] machines, object[] processes, object[] problems) => new
    {
        time = Time,
        shell = "",
        verbs = new[] { "kill" },
        machines,
        processes,
        connections = Array.Empty<object>(),
        problems,
    };

    private static object Process(string name, string kind, string node) => new
    {
        name,
        kind,
        node,
        remote = true,
        address = "",
        state = "running",
        role = "",
        reason = name == "store-3" ? "its disk is slow; end that with `mk heal store-3`" : "",
        uptime = 60,
        cpu = 1,
        memory = 1 << 20,
        numbers = new { },
    };
}
