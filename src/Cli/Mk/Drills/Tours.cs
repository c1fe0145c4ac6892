namespace MiniKube.Cli.Mk.Drills;

/// <summary>What the console asks before it runs a drill. <see cref="Drill.Expected"/> explains the answer afterwards.</summary>
/// <param name="Right">The answer that the drill shows.</param>
/// <param name="Wrong">What people often expect instead.</param>
public sealed record Tour(string Question, string Right, params IReadOnlyList<string> Wrong)
{
    /// <summary>In the order of the alphabet, so that its place does not give the right one away.</summary>
    public IReadOnlyList<string> Answers => [.. Wrong.Append(Right).Order(StringComparer.OrdinalIgnoreCase)];
}

/// <summary>The tour of every drill, by the name of the drill.</summary>
public static class Tours
{
    public static IReadOnlyDictionary<string, Tour> All { get; } = new Dictionary<string, Tour>
    {
        ["frozen"] = new("No member of the store runs. What do the users of your web servers notice?",
            "Nothing: pods and their traffic continue.",
            "Connections fail, because Services are kept in the store.", "The web servers stop when the kubelets lose contact."),
        ["store-leader"] = new("Clients write all the time. What happens to their writes?",
            "They wait for an election, and none that was acknowledged is lost.",
            "The last few acknowledged writes are lost with the leader.", "They fail until the leader is started again."),
        ["store-follower"] = new("One member fewer. What do the others do?",
            "Carry on with the same leader.",
            "Elect a new leader, because the membership has changed.", "Refuse writes until they can copy them to all members again."),
        ["store-quorum"] = new("A minority of the members still runs. What does the API do?",
            "It answers reads from its cache, and refuses writes.",
            "It accepts writes, and copies them to the others later.", "It refuses all requests."),
        ["store-paused"] = new("The leader keeps its connections, but does not respond. Later it continues. Who leads then?",
            "Another member: the old leader sees the newer term and follows.",
            "Both the old leader and a new one, with different data.", "The old leader: there is no election while its connections are open."),
        ["store-cut"] = new("The leader runs, but reaches nobody. What does it do?",
            "It steps down, and the others elect a leader.",
            "It commits writes alone, and merges them later.", "It stays the only leader, so all writes fail until the cut ends."),
        ["store-disk-full"] = new("The disks of most members are full. What fails?",
            "All writes to the cluster, while reads look as usual.",
            "Nothing, as long as one member has space.", "Reads and writes, and the pods are evicted."),
        ["store-slow-disk"] = new("The leader needs about 200 ms for each write to its disk. What happens to the writes of clients?",
            "They continue: any majority of the disks is enough.",
            "They are acknowledged before they are on any disk.", "They are refused until the disk is fast again."),
        ["rollout"] = new("Three of five pods run the new version. What do users get while the control plane is down?",
            "Both versions, side by side.",
            "Only the new version: the kubelets finish the rollout.", "Only the old version: the rollout is rolled back."),
        ["apiservers"] = new("200 clients watch objects. What do they do when their API server dies?",
            "They continue where they were, and miss nothing.",
            "They list everything again, all at the same time.", "They miss the changes that were made while they reconnected."),
        ["scheduler-leader"] = LeaderKilled("scheduler"),
        ["scheduler-paused"] = LeaderPaused("scheduler"),
        ["scheduler-cut"] = LeaderCutOff("scheduler"),
        ["controller-manager-leader"] = LeaderKilled("controller manager"),
        ["controller-manager-paused"] = LeaderPaused("controller manager"),
        ["controller-manager-cut"] = LeaderCutOff("controller manager"),
        ["node-lost"] = new("A node with one of three web servers loses power. For how long do requests to the Service fail?",
            "Some of them fail for 40 seconds or more.",
            "All of them fail until the node is back.", "None fails: the Service leaves the pod out at once."),
        ["node-cut"] = new("The node runs, but nobody can reach it. What happens to its web server?",
            "It is replaced elsewhere, but still runs, and stays Terminating.",
            "It is neither stopped nor replaced.", "Its kubelet stops it, so that it never runs twice."),
        ["kubelet"] = new("What happens to the containers of the node?",
            "They continue, and a new kubelet takes them over.",
            "They continue, but a new kubelet restarts them.", "They end with the kubelet."),
        ["containerd"] = new("containerd has started all containers of the node. What happens to them?",
            "They continue, but no new one starts.",
            "The kubelet runs them itself until containerd is back.", "They end with containerd."),
        ["proxy"] = new("Which Services can be reached at the node while its proxy is down?",
            "Those that existed before, but no new ones.",
            "All, including new ones.", "None: all their traffic passes through the proxy."),
        ["outage"] = new("A container crashes while there is no control plane. Who restarts it?",
            "The kubelet, on its own.",
            "Nobody, until the control plane is back.", "The controller manager, later, as a new pod on another node."),
        ["certificates"] = new("The certificates are renewed seconds before they expire. What has to be restarted?",
            "Nothing.",
            "Every process, because certificates are read at the start.", "Only the API servers and the store."),
        ["everything"] = new("Store, API servers, controllers, kubelets, proxies and runtimes are all killed. What still works?",
            "The containers and their Service.",
            "Nothing at all.", "The containers, but no connection reaches them."),
        ["restore"] = new("A Deployment is created after the backup, and its pod runs. What becomes of the pod after the restore?",
            "It is stopped: all components list again, and learn that it does not exist.",
            "It continues, unknown to the API, until its kubelet is restarted.", "Its kubelet writes it back into the store."),
    };

    private static Tour LeaderKilled(string component) => new($"A second {component} is waiting. When does it take over?",
        "When the lease has expired, within 15 seconds.",
        "At once, because the connection of the leader is closed.", "Only after an operator has deleted the lease.");

    private static Tour LeaderPaused(string component) => new(
        $"The standby has taken over. Then the old {component} continues, and does not know that time has passed. What does it write?",
        "Nothing, until it holds the lease again.",
        "Everything that it had planned, so some work is done twice.", "The lease: it takes it away from the new leader.");

    private static Tour LeaderCutOff(string component) => new($"The {component} runs, but cannot reach the API. How many leaders are there?",
        "Never more than one: it stops before the standby begins.",
        "None, until it is connected again.", "Two, until it is connected again.");
}
